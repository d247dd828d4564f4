#include "harness/systems/dialect/recognizer.hpp"

#include <algorithm>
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

std::string doubt_about_votes(std::span<const MessageType> types, std::span<const Shape> shapes) {
    int requests = 0;
    for (std::size_t type = 0; type < types.size(); ++type) {
        const Shape& shape = shapes[type];
        requests += shape.kind == Kind::vote_request && !shape.pre_vote.negated ? 1 : 0;
        // The responses to an unknown pre-vote would pass for votes.
        const auto resembles = [&](const MessageType& other) {
            return other.shape().kind == Kind::vote_request && !other.payload().empty() &&
                   types[type].has_fields_of(other);
        };
        if (requests > 1 ||
            (shape.kind == Kind::unknown &&
             (types[type].concerns_votes() || std::ranges::any_of(types, resembles)))) {
            return "the role of a message in elections is unclear";
        }
    }
    return {};
}

/// In a sum such as "first - 1", the offset says nothing about the numbers of entries.
std::int64_t origin_of(std::span<const Shape> shapes) {
    const auto append = std::ranges::find(shapes, Kind::append_request, &Shape::kind);
    return append != shapes.end() && (append->log_index.offset == append->commit.offset ||
                                      contains_any(word_of(append->log_index.path), "prev"))
               ? -append->log_index.offset
               : 0;
}

}  // namespace

Recognizer::Recognizer(Mapping mapping, const checker::Variants& variants)
    : mapping_(std::move(mapping)),
      given_(!mapping_.shapes.empty()),
      no_log_(variants.no_log || (given_ && std::ranges::all_of(mapping_.shapes, is_without_log))),
      placements_(variants.entries_by_index) {}

bool Recognizer::read(std::string_view json, const std::shared_ptr<Message>& message) {
    auto text = settled_ ? nullptr : std::make_unique<const std::string>(json);
    const Body body(text ? *text : json);
    const std::size_t type = settled_ && is_familiar(body) ? types_max : learn(body, message->from);
    const Shape* shape = shape_of(mapping_.shapes, body);
    if (!given_ && (type < types_max || shape != nullptr)) {
        // A guess has one shape for each type.
        const auto known =
            type < types_max ? type : static_cast<std::size_t>(shape - mapping_.shapes.data());
        replies_.sent(types_, known, body, *message);
        if (changed_) {
            replies_.relate(types_);  // This decides whether a new type is harmless.
        }
    }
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
    decode_and_note(*shape, body, *message);
    return shape->kind.has_value();
}

void Recognizer::decode_and_note(const Shape& shape, const Body& body, Message& message) {
    const std::string_view problem = decode(shape, body, message);
    if (settled_ && !problem.empty()) {
        note(fmt::format(
            "Some {} was read only in part, because {}.", name_of(shape.kind), problem));
    }
    message.origin = origin_;
    if (settled_) {
        placements_.review(shape, body, message);
    }
    if (message.kind != Kind::unknown) {
        leads_[message.from] = is_leader_request(message.kind);
    }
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

std::size_t Recognizer::learn(const Body& body, history::NodeId sender) {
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
    using enum MessageType::Debut;
    const bool led = std::ranges::any_of(types_, [](const MessageType& type) {
        return is_leader_request(type.shape().kind.value_or(Kind::unknown));
    });
    const auto debut = settled_ && !leads_[sender] ? unverified : verified;
    const Shape& added = types_.emplace_back(body, led ? debut : first_election).shape();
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
        replies_.relate(types_);
        mapping_.shapes = guess_shapes(types_, samples_);
    }
    origin_ = origin_of(mapping_.shapes);
    validation_ = validate(mapping_.shapes, samples_, {.given = given_, .no_log = no_log_});
    // Further messages cannot help if those so far were not understood.
    constexpr std::size_t plenty = 400;
    const auto has = [this](std::optional<Kind> kind) {
        return std::ranges::count(mapping_.shapes, kind, &Shape::kind) > 0;
    };
    // The responses may be among the types that seem harmless.
    const bool unanswered = samples_.size() >= 2 * interval && has(Kind::append_request) &&
                            !has(Kind::append_response) && has(std::nullopt);
    const bool strange = !unmapped_.empty() || unanswered ||
                         (given_ && samples_.size() >= plenty && !shifts(&Shape::term)) ||
                         has(Kind::unknown);
    validation_.too_early = validation_.too_early && !strange;
    if (std::string unclear = given_ ? "" : doubt_about_votes(types_, mapping_.shapes);
        !unclear.empty()) {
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

void Recognizer::settle(bool ended) {
    review();
    // Leaders have ruled for all these samples, and no message has mentioned a log.
    if (!no_log_ && std::ranges::count(mapping_.shapes, Kind::heartbeat, &Shape::kind) > 0 &&
        std::ranges::all_of(mapping_.shapes, is_without_log)) {
        no_log_ = true;
        review();
        note("No message mentions a log, so only elections are checked.");
    }
    if (ended && validation_.empty_logs && validation_.too_early) {
        validation_ = {};
        note("No entry was replicated, so this run tests only elections.");
    }
    settled_ = true;
    for (const Sample& sample : samples_) {
        const Shape* shape = doubt().empty() ? shape_of(mapping_.shapes, sample.body) : nullptr;
        decode_and_note(shape != nullptr ? *shape : Shape{}, sample.body, *sample.message);
    }
}

std::string Recognizer::adjust(const Offsets& offsets) {
    std::set<std::string> changed;
    const auto add = [&changed](const char* key, Number& number, std::int64_t amount) {
        if (amount != 0 && !number.path.empty()) {
            number.offset += amount;
            changed.insert(fmt::format("{} = {}", key, to_toml(number)));
        }
    };
    for (Shape& shape : mapping_.shapes) {
        add("commit", shape.commit, offsets.commit);
        add("index", shape.index, shape.kind == Kind::append_response ? offsets.match : 0);
        add("log_index",
            shape.log_index,
            shape.kind == Kind::append_request ? offsets.previous : 0);
        add("log_index", shape.log_index, shape.kind == Kind::vote_request ? offsets.candidate : 0);
        add("log_index", shape.log_index, shape.kind == Kind::snapshot ? offsets.snapshot : 0);
    }
    return fmt::format("{}", fmt::join(changed, " and "));
}

bool Recognizer::shifts(Number Shape::*number) const {
    return std::ranges::any_of(mapping_.shapes, [number](const Shape& shape) {
        return shape.kind == Kind::append_request && (shape.*number).offset != 0;
    });
}

/// Returns comments on values that a guess leaves out, or that a given mapping never finds.
std::string Recognizer::notes() const {
    std::set<std::string> lines = notes_;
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
        if (!given_ && std::ranges::count(shape.when, shape.granted) > 0) {
            lines.insert(fmt::format(
                "# Other values of {} are unknown; if all are refusals, remove it from `when`.\n",
                shape.granted.path));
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
    if (!mapping_.variants.empty()) {
        text += fmt::format("variants = [\"{}\"]\n", fmt::join(mapping_.variants, "\", \""));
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
        text +=
            shape.kind || given_ || !doubt().empty() ? fmt::format("  {},\n", to_toml(shape)) : "";
    }
    return text + "]\n";
}

}  // namespace squall::harness::dialect
