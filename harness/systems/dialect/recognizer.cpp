#include "harness/systems/dialect/recognizer.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/systems/dialect/decode.hpp"

namespace squall::harness::dialect {
namespace {

constexpr std::size_t samples_max = 2000;
constexpr std::size_t sample_bytes_max = std::size_t{8} << 20U;
constexpr std::size_t types_max = 64;
constexpr std::size_t layouts_max = 1000;

std::string doubt_about_votes(std::span<const MessageType> types) {
    int requests = 0;
    for (const MessageType& type : types) {
        const Shape& shape = type.shape();
        requests += shape.kind == Kind::vote_request && !shape.pre_vote.negated ? 1 : 0;
        if (requests > 1 || (type.concerns_votes() && shape.kind == Kind::unknown)) {
            return "the role of a message in elections is unclear";
        }
    }
    return {};
}

}  // namespace

Recognizer::Recognizer(Mapping mapping)
    : mapping_(std::move(mapping)), given_(!mapping_.shapes.empty()) {}

bool Recognizer::read(std::string_view json, const std::shared_ptr<Message>& message) {
    auto text = settled_ ? nullptr : std::make_unique<const std::string>(json);
    const Body body(text ? *text : json);
    const std::size_t type = settled_ && is_familiar(body) ? types_max : learn(body);
    const Shape* shape = shape_of(mapping_.shapes, body);
    if (!settled_ && type < types_max &&
        (given_ && shape != nullptr ? shape->kind : types_[type].shape().kind)) {
        sample_bytes_ += json.size();
        samples_.push_back(
            {.text = std::move(text), .body = body, .type = type, .message = message});
    }
    if (std::exchange(changed_, false) || (!settled_ && samples_.size() >= next_review_)) {
        review();
        shape = shape_of(mapping_.shapes, body);
    }
    if (shape == nullptr) {
        return type == types_max || types_[type].shape().kind.has_value();
    }
    const std::string_view problem = decode(*shape, body, *message);
    if (settled_ && !problem.empty() && doubt().empty()) {
        validation_ = {
            .doubt = fmt::format("a message does not fit {}: {}", name_of(shape->kind), problem)};
    }
    return shape->kind.has_value();
}

bool Recognizer::is_familiar(const Body& body) {
    const Shape* shape = shape_of(mapping_.shapes, body);
    // Votes are rare, and a value alone can make one a pre-vote.
    if (shape == nullptr || shape->kind == Kind::vote_request ||
        shape->kind == Kind::vote_response) {
        return false;
    }
    auto layout = static_cast<std::uint64_t>(shape - mapping_.shapes.data());
    for (const auto& [path, json] : body.fields()) {
        layout += digest_of(path) * (is_set(json) ? 3 : 1);
    }
    if (layouts_.size() == layouts_max) {
        layouts_.clear();
    }
    return !layouts_.insert(layout).second;
}

std::size_t Recognizer::learn(const Body& body) {
    const std::vector<Condition> selector = selector_of(body);
    for (std::size_t type = 0; type < types_.size(); ++type) {
        if (types_[type].shape().when == selector) {
            changed_ = types_[type].add(body);
            return type;
        }
    }
    if (types_.size() == types_max) {
        return types_max;
    }
    const Shape& added = types_.emplace_back(body).shape();
    if (given_ && added.kind && shape_of(mapping_.shapes, body) == nullptr) {
        unmapped_.push_back({.kind = Kind::unknown, .when = selector});
    }
    changed_ = true;
    return types_.size() - 1;
}

void Recognizer::review() {
    constexpr std::size_t interval = 16;
    next_review_ = samples_.size() + std::max(interval, samples_.size() / 2);
    if (settled_ && !doubt().empty()) {
        return;
    }
    if (!given_) {
        mapping_.shapes = guess_shapes(types_, samples_);
    }
    validation_ = validate(mapping_.shapes, samples_);
    // Further messages cannot help if those so far were not understood.
    constexpr std::size_t plenty = 400;
    const bool strange = !unmapped_.empty() ||
                         (given_ && samples_.size() >= plenty && !shifts(&Shape::term)) ||
                         std::ranges::count(mapping_.shapes, Kind::unknown, &Shape::kind) > 0;
    validation_.too_early = validation_.too_early && !strange;
    if (std::string unclear = doubt_about_votes(types_); !given_ && !unclear.empty()) {
        validation_ = {.doubt = std::move(unclear)};
    }
}

void Recognizer::delivered(const Message& message) {
    for (std::size_t i = settled_ ? 0 : samples_.size(); i > 0; --i) {
        if (Sample& sample = samples_[i - 1]; sample.message.get() == &message) {
            sample.delivered = std::min(sample.delivered, samples_.size());
            return;
        }
    }
}

bool Recognizer::ripe() const {
    // An index with an unusual name needs more evidence than the other values.
    constexpr std::size_t patience = 400;
    const bool paired = std::ranges::any_of(mapping_.shapes, [](const Shape& shape) {
        return shape.kind == Kind::append_response &&
               !(shape.token.empty() && shape.index.path.empty());
    });
    return (validation_.ample && (paired || samples_.size() >= patience)) ||
           samples_.size() >= samples_max || sample_bytes_ >= sample_bytes_max;
}

void Recognizer::settle() {
    review();
    settled_ = true;
    for (const Sample& sample : samples_) {
        const Shape* shape = doubt().empty() ? shape_of(mapping_.shapes, sample.body) : nullptr;
        if (!decode(shape != nullptr ? *shape : Shape{}, sample.body, *sample.message).empty()) {
            throw std::logic_error("a validated mapping does not decode its samples");
        }
    }
}

bool Recognizer::shifts(Number Shape::*number) const {
    return std::ranges::any_of(mapping_.shapes, [number](const Shape& shape) {
        return shape.kind == Kind::append_request && (shape.*number).offset != 0;
    });
}

/// Returns comments on values that a guess leaves out, or that a given mapping never finds.
std::string Recognizer::notes() const {
    std::set<std::string> lines;
    for (const Shape& shape : mapping_.shapes) {
        std::vector<const Body*> bodies;
        for (const Sample& sample : samples_) {
            if (given_ && shape_of(mapping_.shapes, sample.body) == &shape) {
                bodies.push_back(&sample.body);
            }
        }
        for (const std::string& path : {shape.term.path,
                                        shape.log_index.path,
                                        shape.log_term.path,
                                        shape.commit.path,
                                        shape.index.path,
                                        shape.granted.path,
                                        shape.token,
                                        shape.entries}) {
            if (!path.empty() && !bodies.empty() &&
                std::ranges::all_of(bodies,
                                    [&](const Body* body) { return (*body)[path].empty(); })) {
                lines.insert(
                    fmt::format("# No early {} has the field {}.\n", name_of(shape.kind), path));
            }
        }
        const auto lacks = [&](Kind kind, const std::string& path, const char* key) {
            if (!given_ && shape.kind == kind && path.empty()) {
                lines.insert(
                    fmt::format("# This run did not reveal {} of {}; some rules need that.\n",
                                key,
                                name_of(kind)));
            }
        };
        lacks(Kind::vote_request, shape.log_index.path, "log_index and log_term");
        lacks(Kind::append_request, shape.commit.path, "commit");
        lacks(Kind::append_request, shape.entry_term, "entry_term");
        lacks(Kind::append_response, shape.token + shape.index.path, "token or index");
    }
    return fmt::format("{}", fmt::join(lines, ""));
}

std::string Recognizer::report() const {
    // Most programs for Maelstrom are not a Raft, and have no use for a mapping.
    const bool like_raft = std::ranges::count(mapping_.shapes, Kind::unknown, &Shape::kind) >= 4 ||
                           std::ranges::any_of(types_, [](const MessageType& type) {
                               return type.concerns_votes() || !type.shape().term.path.empty();
                           });
    const std::string comments = notes();
    if (given_ ? comments.empty() && (doubt().empty() || too_early()) : !like_raft || too_early()) {
        return {};
    }
    std::string text =
        doubt().empty()
            ? "# Raft's rules are checked with this mapping of the program's messages.\n"
            : fmt::format(
                  "# Raft's rules are not checked, because {}.\n# Complete this mapping "
                  "and pass it with --message-mapping (docs/reference/messages.md).\n",
                  doubt());
    text += comments;
    if (mapping_.election_max > 0) {
        text += fmt::format(
            "election_min = {}\nelection_max = {}\n", mapping_.election_min, mapping_.election_max);
    }
    text += fmt::format("features = {}\nmessage = [\n", to_toml(mapping_.features));
    std::vector<Shape> shapes = mapping_.shapes;
    shapes.insert(shapes.end(), unmapped_.begin(), unmapped_.end());
    std::ranges::stable_sort(shapes, {}, &Shape::kind);
    for (const Shape& shape : shapes) {
        const auto example =
            std::ranges::find_if(samples_.rbegin(), samples_.rend(), [&](const Sample& sample) {
                return shape_of({&shape, 1}, sample.body) != nullptr;
            });
        if (!doubt().empty() && example != samples_.rend() && example->message->text) {
            text += fmt::format("  # {}\n", *example->message->text);
        }
        text += shape.kind || given_ ? fmt::format("  {},\n", to_toml(shape)) : "";
    }
    return text + "]\n";
}

}  // namespace squall::harness::dialect
