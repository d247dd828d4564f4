#include "harness/systems/dialect/decode.hpp"

#include <algorithm>
#include <array>

#include "harness/systems/dialect/message_type.hpp"

namespace squall::harness::dialect {
namespace {

constexpr std::string_view empty_or_not =
    "its log index and log term disagree on whether the log is empty";

/// Programs write "none" as 0 or -1, whatever their first index is.
std::optional<std::uint64_t> natural(std::optional<std::int64_t> number) {
    return number ? std::optional(static_cast<std::uint64_t>(std::max<std::int64_t>(0, *number)))
                  : std::nullopt;
}

std::string_view decode_entries(const Shape& shape, const Body& body, Message& message) {
    const std::string_view list = body[shape.entries];
    if (!is_nothing(list) && !list.starts_with('[')) {
        return "its entries are not a list";
    }
    // A leader may send the dummy entry with which all logs begin.
    std::int64_t index = value_of(shape.log_index, body).value_or(0);
    for (Children each(list); each.next();) {
        const std::string_view entry = each.json();
        const bool bare = !shape.entry_term.empty() && integer_of(entry);
        const auto own = integer_of(bare ? entry : value_at(entry, shape.entry_term));
        const auto term = natural(own ? std::optional(*own + shape.log_term.offset) : own);
        // Some programs write 0 for the empty log, although their other indices have an offset.
        if (index < 0 && message.entries.empty() && (term > 0U || shape.entry_term.empty())) {
            index = 0;
        }
        // The dummy entry may be the very one that the position names.
        if (index == 0 && term == 0U && own_index_of(entry) == -shape.log_index.offset) {
            continue;
        }
        if ((++index <= 0) != (term == 0U)) {
            if (index > 1) {
                message.impossible = {.term = 0, .index = static_cast<std::uint64_t>(index)};
            }
            return "an entry has index 0 or term 0";
        }
        if (index <= 0) {
            continue;
        }
        const std::string_view data = value_at(entry, shape.entry_data);
        message.entries.push_back(
            {.term = term.value_or(0), .digest = is_nothing(data) ? 0 : digest_of(data)});
    }
    return {};
}

std::string_view decode_log(const Shape& shape, const Body& body, Message& message) {
    // Encoders omit zeros, so an append without a position starts at the beginning.
    const bool omitted = body[shape.log_index.path].empty();
    auto term = natural(value_of(shape.log_term, body));
    if (omitted && !term && message.kind != Kind::append_request) {
        return {};
    }
    auto index =
        natural(omitted && term > 0U ? shape.log_index.offset : value_of(shape.log_index, body));
    // A candidate that counts from 0 may also write 0 for its empty log.
    if (message.kind == Kind::vote_request && term == 0U &&
        integer_of(body[shape.log_index.path]) == 0) {
        index = 0;
    }
    // If terms start at 0, the empty log may have the term of the first leader.
    if (index == 0U && term == 1U && shape.log_term.offset > 0) {
        term = 0;
    }
    // Nothing precedes the first entry, so a leader may state any term: in Python, log[-1] is the
    // last entry. Validation tests that these entries do start the log.
    // A dummy entry may also have a term, which is older than any leader's.
    if (index == 0U && !omitted &&
        (!value_at(body[shape.entries], "0").empty() ||
         (message.kind == Kind::append_request && term < message.term))) {
        term = 0;
    }
    const checker::rules::LogId stated{.term = term.value_or(0), .index = index.value_or(0)};
    if ((index > 0U) == (term > 0U)) {
        message.log = stated;
        return decode_entries(shape, body, message);
    }
    const bool append = message.kind == Kind::append_request;
    if (append && !is_set(body[shape.entries])) {
        message.kind = Kind::heartbeat;  // Its receiver may ignore the position.
        return empty_or_not;
    }
    // Index 1 may be a dummy entry, and a leader may have compacted a committed position.
    const std::uint64_t excused = append ? message.commit.value_or(stated.index) : 0;
    if (!omitted && term &&
        (index > std::max<std::uint64_t>(1, excused) ||
         (index == 0U && message.kind == Kind::vote_request))) {
        message.impossible = stated;
    }
    if (append) {
        message.log = {.term = 0, .index = stated.index};
    }
    const std::string_view problem = append ? decode_entries(shape, body, message) : "";
    return problem.empty() ? empty_or_not : problem;
}

std::string_view decode_as(Kind kind, const Shape& shape, const Body& body, Message& message) {
    message = {.kind = kind,
               .from = message.from,
               .to = message.to,
               .sent = message.sent,
               .text = std::move(message.text)};
    if (kind == Kind::unknown) {
        return {};
    }
    message.term = natural(value_of(shape.term, body)).value_or(0);
    message.granted = is_met(shape.granted, body);
    message.pre_vote = is_met(shape.pre_vote, body);
    message.transfer = is_met(shape.transfer, body);
    message.commit = natural(value_of(shape.commit, body));
    // In a refusal, the same field is a hint with a meaning of its own.
    if (message.granted || kind == Kind::read_response) {
        message.index = natural(value_of(shape.index, body));
    }
    if (const std::string_view token = body[shape.token]; !is_nothing(token)) {
        const auto number = integer_of(token);
        message.token = number ? static_cast<std::uint64_t>(*number) : digest_of(token);
    }
    const bool needs_term = kind == Kind::vote_request || is_leader_request(kind) ||
                            (message.granted && !message.token && kind != Kind::snapshot_response);
    if (needs_term && message.term == 0 && !message.pre_vote) {
        return "it has no term above 0";
    }
    return decode_log(shape, body, message);
}

}  // namespace

std::string own_index_path(std::string_view entry) {
    const Body body(entry);
    const auto found = std::ranges::find_if(body.fields(), [](const Body::Field& field) {
        return is_among(word_of(field.path), "index logindex") && integer_of(field.json);
    });
    return found == body.fields().end() ? "" : found->path;
}

std::optional<std::int64_t> own_index_of(std::string_view entry) {
    const std::string path = own_index_path(entry);
    return path.empty() ? std::nullopt : integer_of(value_at(entry, path));
}

bool is_met(const Condition& condition, const Body& body) {
    const std::string_view json = body[condition.path];
    return (condition.value.empty() ? is_set(json) : unquoted(json) == condition.value) !=
           condition.negated;
}

std::optional<std::int64_t> value_of(const Number& number, const Body& body) {
    const auto value = number.path.empty() ? std::nullopt : integer_of(body[number.path]);
    if (!value) {
        return std::nullopt;
    }
    return *value + number.offset + integer_of(body[number.addend]).value_or(0);
}

const Shape* shape_of(std::span<const Shape> shapes, const Body& body) {
    const Shape* best = nullptr;
    for (const Shape& shape : shapes) {
        if ((best == nullptr || shape.when.size() > best->when.size()) &&
            std::ranges::all_of(shape.when, [&](const auto& each) { return is_met(each, body); })) {
            best = &shape;
        }
    }
    return best;
}

std::string_view decode(const Shape& shape, const Body& body, Message& message) {
    const auto problem = decode_as(shape.kind.value_or(Kind::unknown), shape, body, message);
    if (!problem.empty() && problem != empty_or_not) {
        message.kind = message.impossible ? message.kind : Kind::unknown;
        message.log.reset();
        message.entries.clear();
    }
    return problem;
}

bool is_standard(const Body& raft) {
    static constexpr auto names = std::to_array<std::string_view>({"kind",
                                                                   "term",
                                                                   "log_index",
                                                                   "log_term",
                                                                   "commit",
                                                                   "index",
                                                                   "granted",
                                                                   "pre_vote",
                                                                   "transfer",
                                                                   "token",
                                                                   "entries"});
    Shape named;
    return read_kind(unquoted(raft["kind"]), named) &&
           std::ranges::all_of(raft.fields(), [](const Body::Field& field) {
               return std::ranges::count(names, field.path.substr(0, field.path.find('.'))) > 0;
           });
}

bool decode_standard(const Body& raft, Message& message) {
    static const Shape standard{.term = {.path = "term"},
                                .log_index = {.path = "log_index"},
                                .log_term = {.path = "log_term"},
                                .commit = {.path = "commit"},
                                .index = {.path = "index"},
                                .granted = {.path = "granted"},
                                .pre_vote = {.path = "pre_vote"},
                                .transfer = {.path = "transfer"},
                                .token = "token",
                                .entries = "entries",
                                .entry_term = "term",
                                .entry_data = "data"};
    Shape named;
    if (read_kind(unquoted(raft["kind"]), named) && !named.kind) {
        return false;
    }
    const bool usable =
        decode_as(named.kind.value_or(Kind::unknown), standard, raft, message).empty();
    message.kind = named.kind.value_or(Kind::unknown);
    // A host may state term 0 for any entry of a leader that it does not know.
    if (message.kind != Kind::vote_request) {
        message.impossible.reset();
    }
    if (!usable && message.term == 0) {
        message.kind = Kind::unknown;
    }
    if (!usable || raft["log_index"].empty() || raft["log_term"].empty()) {
        message.log.reset();
        message.entries.clear();
    }
    return true;
}

}  // namespace squall::harness::dialect
