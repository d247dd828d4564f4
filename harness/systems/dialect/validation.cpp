// Validates shapes on the first messages of a run (conventions.hpp).
#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "harness/systems/dialect/conventions.hpp"
#include "harness/systems/dialect/decode.hpp"

namespace squall::harness::dialect {
namespace {

using checker::rules::Index;
using checker::rules::Term;
using history::NodeId;

struct Reading {
    const Shape* shape = nullptr;
    const Body* body = nullptr;
    Message message{};
};

bool follows_an_entry(const Reading& reading) {
    const Message& message = reading.message;
    return message.kind == Kind::append_request && message.log && message.log->index > 0;
}

/// Whether the readings have shown that the shape fits. A misfit is then the program's.
bool is_established(const Shape& shape, std::span<const Reading> readings) {
    return shape.kind == Kind::vote_request
               ? std::ranges::count(readings, &shape, &Reading::shape) > 0
               : std::ranges::any_of(readings, follows_an_entry);
}

/// Returns the readings before the first election that disturbs a replicating leader.
std::span<const Reading> undisturbed(std::span<const Reading> readings) {
    return {readings.begin(),
            std::find_if(std::ranges::find_if(readings, follows_an_entry),
                         readings.end(),
                         [](const auto& each) { return each.message.kind == Kind::vote_request; })};
}

/// A pre-vote that is taken for a vote would look like a second vote in its term.
std::string hidden_pre_vote(std::span<const Reading> readings) {
    std::map<std::tuple<NodeId, NodeId, Term>, const Body*> asked;
    for (const auto& [shape, body, message] : readings) {
        if (is_leader_request(message.kind) &&
            asked.contains({message.from, message.to, message.term})) {
            break;
        }
        if (message.kind != Kind::vote_request || message.pre_vote) {
            continue;
        }
        const Body& first =
            *asked.try_emplace({message.from, message.to, message.term}, body).first->second;
        for (const auto& [path, json] :
             (first.fields().size() < body->fields().size() ? *body : first).fields()) {
            if (first[path] != (*body)[path] && !json.starts_with('{') && path != shape->token &&
                !names_token(word_of(path)) && !contains_any(word_of(path), "time sent")) {
                return fmt::format("the field {} may mark a pre-vote", path);
            }
        }
    }
    const auto any = [&](Kind kind, bool by_token) {
        return std::ranges::any_of(readings, [&](const Reading& each) {
            return each.message.kind == kind &&
                   (each.message.pre_vote || (by_token && each.message.token));
        });
    };
    return any(Kind::vote_request, false) && !any(Kind::vote_response, true)
               ? "responses to votes and to pre-votes look alike"
               : "";
}

std::string_view named_leader(const Body& body) {
    const auto found = std::ranges::find_if(body.fields(), [](const Body::Field& field) {
        return is_among(word_of(field.path), "leader leaderid");
    });
    return found == body.fields().end() ? "" : found->json;
}

/// A follower that passes appends on would look like a second leader. A former leader is no such
/// follower: it may have adopted the term without stepping down. Nor is a former candidate that
/// names another leader than the one that it followed: a late vote may have promoted it.
std::string relayed_append(std::span<const Reading> readings) {
    std::map<std::pair<NodeId, Term>, const Body*> following;
    std::set<NodeId> leaders;
    std::map<NodeId, std::set<Term>> campaigns;
    for (const auto& [shape, body, message] : undisturbed(readings)) {
        if (message.kind == Kind::vote_request && !message.pre_vote) {
            campaigns[message.from].insert(message.term);
        } else if (message.kind == Kind::append_request) {
            const auto followed = following.find({message.from, message.term});
            const std::set<Term>& own = campaigns[message.from];
            if (leaders.insert(message.from).second && followed != following.end() &&
                !own.contains(message.term) &&
                (own.empty() || named_leader(*followed->second) == named_leader(*body))) {
                return "a follower relays appends";
            }
            following.try_emplace({message.to, message.term}, body);
        }
    }
    return {};
}

/// Groups have separate terms and logs. One value is enough, because a group may start much later.
std::string several_groups(std::span<const Reading> readings) {
    for (const auto& [shape, body, message] : readings) {
        if (message.kind != Kind::vote_request) {
            continue;
        }
        for (const auto& [path, json] : body->fields()) {
            const std::string word = word_of(path);
            // A struct that is shared with client requests may leave `key` at its zero value.
            if (((word == "key" && is_set(json)) || contains_any(word, "group shard partition")) &&
                std::ranges::count(shape->when, path, &Condition::path) == 0) {
                return fmt::format("the field {} may select one of several Raft groups", path);
            }
        }
    }
    return {};
}

/// A term at index 0 is meaningless, unless the program uses 0 both for its first entry and for an
/// empty log. In that case, different entries appear to share an index.
std::string clamped_index(std::span<const Reading> readings) {
    std::map<std::pair<Term, Index>, std::string_view> entries;
    std::map<std::pair<NodeId, Term>, std::pair<Index, std::string_view>> first_batch_ends;
    bool term_at_zero = false;
    bool shifted = false;
    bool overlap = false;
    for (const auto& [shape, body, message] : undisturbed(readings)) {
        if (!message.log || message.entries.empty()) {
            continue;
        }
        Index index = message.log->index;
        term_at_zero |= index == 0 && integer_of((*body)[shape->log_term.path]) > 0;
        for (Children each((*body)[shape->entries]); each.next();) {
            const auto known = entries.try_emplace({message.term, ++index}, each.json()).first;
            overlap |= known->second != each.json();
            // After a fault, the first batch may have several entries, so that no append follows
            // the first entry alone. Programs may rewrite an entry when they apply it.
            auto& end = first_batch_ends[{message.from, message.term}];
            if (message.log->index == 0) {
                end = {message.entries.size(), each.json()};  // The size excludes a dummy entry.
            } else if (index == end.first && index > message.commit.value_or(0)) {
                shifted |= end.second != each.json();
            }
        }
    }
    return (term_at_zero && overlap) || shifted
               ? "index 0 may mean both the first entry and an empty log"
               : "";
}

/// Requires that appends continue each other, which fails if a position or the entries are misread.
Validation continuity(std::span<const Reading> readings) {
    constexpr std::size_t ample_links = 5;
    std::set<Index> ends;
    std::set<Index> links;
    bool advanced = false;
    bool anchored = false;
    bool commits = false;
    std::optional<Index> start;
    for (const auto& [shape, body, message] : readings) {
        if (message.kind != Kind::append_request || !message.log) {
            continue;
        }
        const Index index = message.log->index;
        start = start.value_or(index);
        advanced = advanced || index > *start;
        // A null position does not show where the log starts.
        anchored = anchored || (index <= 1 && value_of(shape->log_index, *body)) ||
                   (index == 0 && (*body)[shape->log_index.path].empty());
        commits = commits || message.commit > 0U || shape->commit.path.empty();
        if (ends.contains(index)) {
            links.insert(index);
        }
        if (!message.entries.empty()) {
            ends.insert(index + message.entries.size());
        }
    }
    if (advanced && links.empty()) {
        return {.doubt = "no append_request continues the entries of an earlier one",
                .too_early = !ends.empty() && ends.size() < ample_links};
    }
    if (!anchored || ends.empty()) {
        const bool empty_logs = std::ranges::all_of(readings, [](const Reading& each) {
            const Message& message = each.message;
            return (!message.log || message.log->index == 0) && message.entries.empty() &&
                   !message.impossible && message.commit.value_or(0) == 0 &&
                   message.index.value_or(0) == 0;
        });
        return {.doubt = "no append_request shows the first entry",
                .too_early = links.empty(),
                .empty_logs = empty_logs};
    }
    return {.ample = commits && (advanced ? links.size() : ends.size() / 4) >= ample_links};
}

/// An append's "last" entry may be the one before its entries, or the last in the leader's log.
/// Only the former is 0 beside entries.
bool may_state_log_end(std::span<const Reading> readings) {
    bool calls_it_last = false;
    for (const auto& [shape, body, message] : readings) {
        if (message.kind == Kind::append_request && message.log && !message.entries.empty() &&
            word_of(shape->log_index.path) == "lastindex") {
            if (message.log->index == 0) {
                return false;
            }
            calls_it_last = true;
        }
    }
    return calls_it_last;
}

/// After an appointed leader, no empty log shows how candidates count their entries.
bool candidate_fits(std::span<const Reading> readings,
                    std::span<const std::size_t> deliveries,
                    std::size_t position) {
    const Message& request = readings.back().message;
    Index received = 0;
    for (std::size_t i = 0; i < readings.size(); ++i) {
        const Message& append = readings[i].message;
        if (is_leader_request(append.kind) && append.log && append.to == request.from &&
            deliveries[i] <= position) {
            received = std::max(received, append.log->index + append.entries.size());
        }
    }
    return !request.log || request.log->index <= received;
}

/// A misspelt path must not read as a zero.
std::string unseen_field(std::span<const Reading> readings) {
    std::map<std::pair<Kind, std::string_view>, bool> seen;
    for (const auto& [shape, body, message] : readings) {
        if (message.kind != Kind::append_request && !message.granted) {
            continue;
        }
        for (const std::string* path : {&shape->log_index.path,
                                        &shape->log_term.path,
                                        &shape->index.path,
                                        &shape->index.addend,
                                        &shape->token}) {
            seen[{message.kind, *path}] |= path->empty() || !(*body)[*path].empty();
        }
    }
    for (const auto& [field, present] : seen) {
        if (!present) {
            return fmt::format("no {} has the field {}", name_of(field.first), field.second);
        }
    }
    return {};
}

Validation missing_kind(const std::set<Kind>& kinds, bool no_log, bool appointed) {
    for (const Kind kind :
         {Kind::vote_request, Kind::vote_response, Kind::append_request, Kind::append_response}) {
        if (!kinds.contains(kind) && (!no_log || kind < Kind::append_request)) {
            const bool request = kind == Kind::vote_request || kind == Kind::append_request;
            return {.doubt = fmt::format(
                        "no {}{} was found", request ? "" : "successful ", name_of(kind)),
                    .too_early = appointed || kinds.upper_bound(kind) == kinds.end()};
        }
    }
    return {};
}

}  // namespace

bool is_without_log(const Shape& shape) {
    return shape.log_index.path.empty() && shape.commit.path.empty() &&
           (!shape.kind || shape.kind == Kind::vote_request || shape.kind == Kind::vote_response ||
            shape.kind == Kind::heartbeat || shape.kind == Kind::heartbeat_response ||
            shape.kind == Kind::transfer);
}

Validation validate(std::span<const Shape> shapes,
                    std::span<const Sample> samples,
                    Premises premises) {
    std::vector<Reading> readings;
    std::set<Kind> kinds;
    std::vector<std::size_t> deliveries;
    NodeId appointed = 0;
    std::set<std::pair<NodeId, Term>> campaigns;
    for (const Sample& sample : samples) {
        Reading reading{.shape = shape_of(shapes, sample.body),
                        .body = &sample.body,
                        .message = {.from = sample.message->from, .to = sample.message->to}};
        Message& message = reading.message;
        if (reading.shape == nullptr || !reading.shape->kind) {
            continue;
        }
        if (const auto problem = decode(*reading.shape, sample.body, message);
            !problem.empty() && !is_established(*reading.shape, readings)) {
            return {.doubt = fmt::format(
                        "a message does not fit {}: {}", name_of(reading.shape->kind), problem)};
        }
        const bool decides =
            message.kind == Kind::vote_response || message.kind == Kind::append_response;
        if (!message.pre_vote && (message.granted || !decides)) {
            kinds.insert(message.kind);
        }
        if (readings.empty() && is_leader_request(message.kind) && reading.shape->term.offset > 0) {
            appointed = message.from;
        }
        const bool follows_appointed = appointed != 0 && message.from != appointed &&
                                       message.kind == Kind::vote_request && message.term == 2;
        if (message.kind == Kind::vote_request || (readings.empty() && appointed != 0)) {
            campaigns.emplace(message.from, message.term);
        }
        // It may be a failure detector's, or a response with the type of its request.
        if (!premises.given && message.kind == Kind::heartbeat &&
            !campaigns.contains({message.from, message.term}) &&
            undisturbed(readings).size() == readings.size()) {
            return {.doubt = "a heartbeat comes from a node that was no candidate in its term"};
        }
        readings.push_back(std::move(reading));
        deliveries.push_back(sample.delivered);
        if (follows_appointed &&
            !candidate_fits(
                readings, deliveries, static_cast<std::size_t>(&sample - samples.data()))) {
            return {.doubt = "candidates may count entries differently from leaders"};
        }
    }
    const bool no_log = premises.no_log && std::ranges::all_of(shapes, is_without_log);
    if (Validation lack = missing_kind(kinds, no_log, appointed != 0); !lack.doubt.empty()) {
        return lack;
    }
    for (const auto& test :
         {several_groups, relayed_append, hidden_pre_vote, unseen_field, clamped_index}) {
        if (std::string doubt = test(readings); !doubt.empty()) {
            return {.doubt = std::move(doubt)};
        }
    }
    if (!premises.given && may_state_log_end(readings)) {
        return {.doubt = "the last index of an append_request may include its entries"};
    }
    return no_log ? Validation{.ample = kinds.contains(Kind::heartbeat)} : continuity(readings);
}

}  // namespace squall::harness::dialect
