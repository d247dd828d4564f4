#include "harness/systems/dialect/observer.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "harness/systems/dialect/decode.hpp"
#include "harness/systems/dialect/quote.hpp"
#include "harness/systems/dialect/recognizer.hpp"

namespace squall::harness::dialect {
namespace {

using checker::rules::Members;
using checker::rules::Setup;

constexpr const char* unrecognized = "recognized peer messages (see --message-mapping)";

Setup with_variants(Setup setup, const Mapping& mapping) {
    setup.variants.add(mapping.variants);
    return setup;
}

}  // namespace

struct Observer::Parts {
    Parts(const Plan& plan, const Mapping& mapping, Setup declared)
        : setup(with_variants(std::move(declared), mapping)),
          recognizer(mapping, setup.variants),
          rules(setup.features.read_index || mapping.features.read_index),
          planned_members(setup.members == Members::unknown ? Members::unknown
                                                            : setup_for(plan).members),
          decodes(mapping.decode),
          guesses(mapping.shapes.empty()) {
        add_features(mapping.features, setup.features);
        setup.reads = setup.features.read_index;
        // A single voter needs no messages, and a weaker model allows stale reads.
        expects_read_rounds = !setup.reads && !setup.features.leases && plan.nodes > 1 &&
                              planned_members == Members::fixed && plan.consistency_model.empty();
        if (mapping.election_max > 0) {
            setup.election_min = history::from_seconds(mapping.election_min);
            setup.election_max = history::from_seconds(mapping.election_max);
        }
        if (!decodes) {
            rules.suspend("decoding, which the mapping turns off");
        }
    }

    void settle(bool ended) {
        recognizer.settle(ended);
        if (!standard && !recognizer.doubt().empty()) {
            rules.suspend(
                recognizer.too_early()
                    ? fmt::format("enough peer messages to recognize them ({})", recognizer.doubt())
                    : unrecognized);
            // Once roles have been reported, the run depends on further reports.
            decodes = decodes && trusts_roles;
        }
        setup.variants.no_log = recognizer.no_log();
        setup.appointed_leader = recognizer.shifts(&Shape::term);
        // Traces may count entries and terms either way.
        const bool with_traces = !recognizer.shifts(&Shape::log_index) && !setup.appointed_leader;
        if (!with_traces) {
            setup.traces_durable = setup.traces_hard_state = false;
            setup.members = planned_members;
        }
        setup.origin = standard ? 0 : recognizer.origin();
        rules.release(setup, with_traces, guesses && !standard);
    }

    /// Returns false if the message is harmless.
    bool read(std::string_view json, const std::shared_ptr<Message>& message) {
        const bool open = !rules.checker();
        standard = standard || (open && guesses && is_standard(Body(value_at(json, "raft"))));
        if (open && (standard || recognizer.ripe())) {
            settle(false);
        }
        const bool relevant = standard ? decode_standard(Body(value_at(json, "raft")), *message)
                                       : recognizer.read(json, message);
        if (standard || recognizer.doubt().empty()) {
            trusts_roles = true;
        } else if (rules.checker()) {
            rules.suspend(unrecognized);
        }
        return relevant;
    }

    /// Returns the final checks, and records in the mapping what they say about its offsets.
    std::vector<checker::Check> final_checks(Readings& readings) {
        const std::string count = recognizer.adjust(readings.conclude());
        auto [checks, doubted] = readings.outcome();
        const std::string sum = recognizer.adjust(doubted);
        for (checker::Check& check : checks) {
            if (check.verdict == checker::Verdict::unknown) {
                recognizer.note(
                    fmt::format("Confirm {}. Without that offset, {}.", sum, check.reason));
                check = {.name = check.name,
                         .detector = check.detector,
                         .verdict = check.verdict,
                         .reason = fmt::format(
                             "one constant offset explains every violation: {}; confirm or correct "
                             "it in the run's mapping.toml, and pass that with --message-mapping",
                             sum),
                         .details = check.details};
            } else if (check.verdict == checker::Verdict::invalid && setup.appointed_leader) {
                check.details.emplace_back("the program's term 0 is called term 1 here");
            }
        }
        if (!count.empty()) {
            recognizer.note(fmt::format(
                "Idle leaders state one more than their last index, so that is a count: {}.",
                count));
            checks.push_back(
                {.name = std::string(commit_count_check),
                 .detector = "messages",
                 .idle = true,
                 .details = {fmt::format(
                     "the commit field is read as a count ({}); if followers take it for an "
                     "index, leaders commit one entry too many",
                     count)}});
        }
        return checks;
    }

    /// Gives a response without a term its request, whose term then places it in reports.
    void link_request(const std::shared_ptr<Message>& message) {
        constexpr std::size_t open_requests_max = 1000;
        if (!message->token) {
            return;
        }
        if (message->kind == Kind::vote_request || is_leader_request(message->kind)) {
            // Tokens mostly rise, so the lowest belongs to a request that was lost.
            if (open_requests.size() == open_requests_max) {
                open_requests.erase(open_requests.begin());
            }
            open_requests[{*message->token, message->from, message->to}] = message;
        } else if (auto open = open_requests.extract({*message->token, message->to, message->from});
                   open && message->term == 0) {
            message->request = std::move(open.mapped());
        }
    }

    void follow_role(const Message& message) {
        Standing& standing = standings[message.from];
        if (message.term < standing.term || message.term == 0) {
            return;
        }
        const bool later = message.term > standing.term;
        if (message.pre_vote) {
            standing.role =
                message.kind == Kind::vote_request && later ? "follower" : standing.role;
        } else if (is_leader_request(message.kind)) {
            standing = {.term = message.term, .role = "leader"};
        } else if (message.kind == Kind::vote_request && later) {
            standing = {.term = message.term, .role = "candidate"};
        } else if (is_follower_response(message.kind) ? later || message.granted
                                                      : later && message.granted) {
            standing = {.term = message.term, .role = "follower"};
        }
    }

    Setup setup;
    Recognizer recognizer;
    DeferredRules rules;
    Members planned_members;
    std::map<NodeId, Standing> standings;
    /// By token, sender and receiver.
    std::map<std::tuple<std::uint64_t, NodeId, NodeId>, Decoded> open_requests;
    bool decodes;
    bool guesses;
    bool expects_read_rounds = false;
    bool standard = false;
    bool trusts_roles = false;
};

Setup setup_for(const Plan& plan) {
    Setup setup{.voters = founders_of(plan),
                .members = changes_members(plan) ? Members::unknown : Members::fixed,
                .ignored = plan.ignored_checks};
    setup.variants.add(plan.variants);
    return setup;
}

Observer::Observer(const Plan& plan, Setup setup, bool timed) {
    Mapping mapping = read_mapping(plan.message_mapping, "message_mapping");
    mapping.election_max = timed ? mapping.election_max : 0;
    parts_ = std::make_unique<Parts>(plan, mapping, std::move(setup));
}

Observer::~Observer() = default;

Decoded Observer::sent(NodeId from, NodeId to, std::string_view line, Time now) {
    if (!parts_->decodes || from == to) {
        return nullptr;
    }
    const std::string_view json = value_at(line, "body");
    auto message = std::make_shared<Message>(
        Message{.from = from, .to = to, .sent = now, .text = quote_of(json)});
    if (!parts_->read(json, message)) {
        parts_->rules.may_have_forwarded(from);
        return nullptr;
    }
    parts_->link_request(message);
    parts_->rules.sent(message);
    parts_->follow_role(*message);
    return message;
}

void Observer::delivered(const Decoded& message) {
    if (message) {
        parts_->recognizer.delivered(*message);
        parts_->rules.delivered(message);
    }
}

void Observer::delivered(NodeId from, NodeId to, const Decoded& message) {
    if (message) {
        delivered(message);
    } else {
        parts_->rules.delivered_other(from, to);
    }
}

void Observer::started(NodeId node) {
    parts_->standings.erase(node);
    parts_->rules.started(node);
}

DeferredRules& Observer::rules() {
    return parts_->rules;
}

bool Observer::reads_locally() const {
    return parts_->expects_read_rounds && parts_->trusts_roles && parts_->rules.reads().are_local();
}

Standing Observer::standing(NodeId node) const {
    const auto found = parts_->standings.find(node);
    return parts_->trusts_roles && found != parts_->standings.end() ? found->second : Standing{};
}

bool Observer::holds() const {
    return checker::worst(checks()) != checker::Verdict::invalid;
}

std::vector<checker::Check> Observer::checks() const {
    const auto& rules = parts_->rules.checker();
    return rules ? rules->outcome().checks : std::vector<checker::Check>();
}

void Observer::conclude(RunRecord& record) {
    auto& rules = parts_->rules.checker();
    if (!rules) {
        parts_->settle(true);
    }
    if (rules) {
        std::vector<checker::Check> checks = parts_->final_checks(*rules);
        // Correct traces do not show how the receivers read a doubtful field.
        std::erase_if(record.trace_checks, [&](const checker::Check& traced) {
            const auto found = std::ranges::find(checks, traced.name, &checker::Check::name);
            return traced.verdict == checker::Verdict::valid && found != checks.end() &&
                   found->verdict == checker::Verdict::unknown;
        });
        checker::rules::merge_checks(record.trace_checks, std::move(checks));
        record.rules = rules->statuses();
    }
    if (const Recognizer& given = parts_->recognizer;
        !parts_->guesses && !given.doubt().empty() && !given.too_early()) {
        record.trace_checks.push_back(
            {.name = "message-mapping",
             .detector = "messages",
             .verdict = checker::Verdict::unknown,
             .reason = fmt::format("Raft's rules were not checked with the given mapping, because "
                                   "{}; correct it as the run's mapping.toml suggests",
                                   given.doubt())});
    }
    if (reads_locally()) {
        record.trace_checks.push_back(
            {.name = std::string(local_reads_check),
             .detector = "messages",
             .idle = true,
             .details = {"leaders serve reads without a round of messages, which is safe only with "
                         R"(leases; put features = ["read_index"] into a --message-mapping file )"
                         R"(to check each read, or ["leases"] if the program has them)"}});
    }
    record.guessed_mapping = parts_->standard ? "" : parts_->recognizer.report();
}

void annotate(NodeMessage& logged, const Decoded& decoded) {
    logged.text = decoded ? decoded->text : nullptr;
    logged.token = decoded ? decoded->token : std::nullopt;
    if (!decoded || decoded->kind > Kind::snapshot_response) {
        return;
    }
    const checker::rules::Term term = decoded->request ? decoded->request->term : decoded->term;
    if (term == 0 && !decoded->pre_vote) {
        return;
    }
    static constexpr std::array names{"vote_request",
                                      "vote_reply",
                                      "append_request",
                                      "append_reply",
                                      "heartbeat",
                                      "heartbeat_reply",
                                      "snapshot_chunk",
                                      "snapshot_reply"};
    const Message& message = *decoded;
    logged.name = names.at(static_cast<std::size_t>(message.kind));
    logged.term = term;
    logged.index =
        message.log ? message.log->index : message.index.value_or(message.commit.value_or(0));
    logged.origin = message.origin;
    logged.commit = message.commit;
    logged.entries = message.entries.size();
    logged.agreed = message.granted;
    logged.pre_vote = message.pre_vote;
    if (!message.index && message.kind == Kind::append_response) {
        logged.word = message.granted ? "accepted" : "rejected";
    } else if (!message.index && message.kind == Kind::snapshot_response) {
        logged.word = "snapshot response";
    }
}

}  // namespace squall::harness::dialect
