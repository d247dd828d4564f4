#include "harness/verdict/triage/headline.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "checker/anomaly.hpp"
#include "checker/progress.hpp"
#include "harness/run/log_line.hpp"
#include "harness/run/node_names.hpp"
#include "harness/run/root_cause.hpp"
#include "harness/run/telling_line.hpp"
#include "harness/verdict/triage/circumstance.hpp"
#include "harness/verdict/triage/sentences.hpp"
#include "harness/verdict/triage/states.hpp"
#include "history/operation.hpp"
#include "history/utf8.hpp"

namespace squall::harness::triage {
namespace {

using checker::Check;

/// The name of a node stays as it is.
std::string capitalised(std::string text) {
    const bool name = text.size() > 1 && text[1] >= '0' && text[1] <= '9';
    if (!text.empty() && !name && text.front() >= 'a' && text.front() <= 'z') {
        text.front() = static_cast<char>(text.front() - 'a' + 'A');
    }
    return text;
}

/// What clients can see for themselves, the plainest first.
const Check* seen_by_clients(const Results& results) {
    const Check* linearizable = violated_check(results, "linearizable");
    return linearizable != nullptr ? linearizable : violated_check(results, "claimed-order");
}

/// Returns whether the last operation that `check` blames is a read.
bool ends_with_read(const Check& check, std::span<const history::Event> events) {
    bool read = false;
    for (const history::Event& event : events) {
        if (event.type == history::EventType::invoke &&
            std::ranges::count(check.evidence, event.index) > 0) {
            read = event.function == "read" || event.function == "range";
        }
    }
    return read;
}

/// Returns the anomaly as a headline names it. Its usual words name failure groups and cannot
/// change.
std::string label_of(checker::Anomaly anomaly) {
    using checker::Anomaly;
    constexpr std::array<std::pair<Anomaly, std::string_view>, 9> labels{{
        {Anomaly::non_atomic, "Non-atomic range read"},
        {Anomaly::unwritten_value, "Read of an unwritten value"},
        {Anomaly::failed_took_effect, "A failed operation took effect"},
        {Anomaly::wrongly_refused, "Valid request rejected"},
        {Anomaly::unexplained, "No order explains the history"},
        {Anomaly::place_taken_twice, "Two requests at one log position"},
        {Anomaly::places_of_no_log, "Inconsistent log positions"},
        {Anomaly::place_against_time, "Log positions contradict real time"},
        {Anomaly::result_against_place, "Result contradicts its log position"},
    }};
    for (const auto& [labelled, label] : labels) {
        if (labelled == anomaly) {
            return std::string(label);
        }
    }
    return capitalised(std::string(in_words(anomaly)));
}

/// What whoever uses the service had of it; empty where only the nodes' traces show the violation.
std::string harm_of(const Results& results,
                    std::span<const history::Event> events,
                    const Evidence& evidence) {
    const Check* seen = seen_by_clients(results);
    if ((evidence.state.starts_with("read behind") && evidence.account != "") ||
        (seen != nullptr && seen->anomaly == checker::Anomaly::place_against_time &&
         ends_with_read(*seen, events))) {
        return "Stale read";
    }
    if (seen != nullptr) {
        return seen->anomaly ? label_of(*seen->anomaly) : "Impossible responses";
    }
    const Check* audit = violated_check(results, "durability");
    if (audit != nullptr && audit->anomaly == checker::Anomaly::lost_write &&
        evidence.property != audit->name) {
        return "Lost write";
    }
    // A breach of the protocol has the severity of a crash without being one.
    const std::optional<Severity> severity = severity_of(results.checks);
    if (const Check* crash = violated_check(results, "no-crash");
        severity == Severity::crash && crash != nullptr) {
        return checker::is_hang(crash->reason) ? "Hang" : "Crash";
    }
    return severity == Severity::no_progress && evidence.property != "ok-fraction" ? "No progress"
                                                                                   : "";
}

std::string done_by(std::string_view words, const Evidence& evidence, const NodeNames& names) {
    std::string sentence(words);
    if (const auto place = sentence.find("{}"); place != std::string::npos) {
        sentence.replace(place, 2, evidence.node == 0 ? "a node" : names.name(evidence.node));
    }
    return sentence;
}

/// Cuts a line of a node's log between two UTF-8 characters.
std::string excerpt(std::string_view line) {
    constexpr std::size_t bytes_max = 200;
    return history::utf8::shortened(line, bytes_max, "...");
}

std::string crash_sentence(const Check& crash, const Evidence& evidence, const NodeNames& names) {
    if (checker::is_hang(crash.reason)) {
        return done_by("{} did not finish a step", evidence, names);
    }
    std::string ended = done_by("{} exited unexpectedly", evidence, names);
    // The details list each exit, followed by the end of that node's log. A node that was killed
    // from outside may come before the one that the check blames.
    Check own = crash;
    own.details.erase(own.details.begin(),
                      std::ranges::find_if(own.details, [&](const std::string& detail) {
                          return detail.starts_with(names.name(crash.node) + ": ");
                      }));
    const std::string_view line = why_ended(own);
    if (line.empty()) {
        return ended;
    }
    const std::string cause = root_cause(own.details.at(1));
    return cause.empty()
               ? fmt::format("{}; its last log line: {}", ended, excerpt(message_of(line)))
               : fmt::format("{}: {}", ended, excerpt(message_of(cause)));
}

struct ZeroUse {
    bool written = false;  ///< Some client tried to write to the key.
    bool zero_written = false;
    bool zero_read = false;
};

void note_zeros(const history::Operation& operation, std::map<std::string, ZeroUse>& keys) {
    using history::Value;
    const Value zero(std::int64_t{0});
    const auto note = [&](const std::string& key, bool read, const Value& value) {
        ZeroUse& use = keys[key];
        use.written = use.written || !read;
        (read ? use.zero_read : use.zero_written) |= value == zero;
    };
    const bool ok = operation.outcome == history::Outcome::ok;
    const std::string& function = operation.function;
    const Value::List* parts =
        (function == "txn" && ok ? operation.result : operation.argument).as_list();
    if (function == "write" || (function == "read" && ok)) {
        note(operation.key,
             function == "read",
             function == "read" ? operation.result : operation.argument);
    } else if (function.starts_with("cas") && parts != nullptr && !parts->empty()) {
        note(operation.key, false, parts->back());
    } else if (function == "txn" && parts != nullptr) {
        for (const Value& each : *parts) {
            const Value::List* step = each.as_list();
            if (step != nullptr && step->size() == 3 && step->at(1).as_string() != nullptr) {
                note(*step->at(1).as_string(),
                     step->front() == Value(std::string("r")),
                     step->back());
            }
        }
    }
}

/// Maps in Go and other languages return 0 for a missing key. Empty: no read shows that.
std::string unwritten_zero(std::span<const history::Event> events) {
    std::map<std::string, ZeroUse> keys;
    for (const history::Operation& operation : history::pair(events).operations) {
        note_zeros(operation, keys);
    }
    for (const auto& [key, use] : keys) {
        if (use.written && use.zero_read && !use.zero_written) {
            return fmt::format(
                "a read of key {} returned 0, which no client wrote (a missing key must read as "
                "null, not as 0)",
                key);
        }
    }
    return "";
}

/// Quotes the error that one node alone gave again and again until the end of an outage. The errors
/// of the others usually only refer to that node, and a burst within one election timeout is
/// normal.
std::string leaders_refusal(const Results& results, const NodeNames& names) {
    constexpr std::uint64_t repetitions_min = 10;
    const NodeQuote* best = nullptr;
    for (const NodeQuote& quote : results.error_responses) {
        const bool own = std::ranges::none_of(results.error_responses, [&](const NodeQuote& other) {
            return other.node != quote.node && other.count >= repetitions_min &&
                   without_numbers(other.text) == without_numbers(quote.text);
        });
        if (own && quote.count >= repetitions_min &&
            quote.last >= results.elapsed - results.plan.recovery_bound / 2 &&
            quote.last - quote.first >= results.plan.timing.election_max &&
            (best == nullptr || quote.count > best->count)) {
            best = &quote;
        }
    }
    return best == nullptr
               ? ""
               : fmt::format(
                     "; {} kept responding \"{}\"", names.name(best->node), excerpt(best->text));
}

/// Empty: only the circumstances of the wrong response are known.
std::string cause_of(const Results& results,
                     std::span<const history::Event> events,
                     const Evidence& evidence,
                     const NodeNames& names) {
    const std::string& property = evidence.property;
    if (const Check* crash = violated_check(results, "no-crash");
        crash != nullptr && property == "no-crash") {
        return crash_sentence(*crash, evidence, names);
    }
    if (const Check* own = violated_check(results, property);
        own != nullptr && (property == "node-log" || property == "user-checker")) {
        return excerpt(own->reason);
    }
    const Check* linearizable = violated_check(results, "linearizable");
    const bool by_model = property == "transactions" || property == "consistency";
    if (by_model || (property == "linearizable" && linearizable != nullptr &&
                     linearizable->anomaly == checker::Anomaly::unwritten_value)) {
        if (std::string zero = unwritten_zero(events); !zero.empty()) {
            return zero;
        }
    }
    if (by_model) {
        const std::string& model = results.plan.consistency_model;
        return fmt::format("{} violate the consistency model {}",
                           property == "transactions" ? "transactions" : "reads",
                           model.empty() ? "strict-serializable" : model);
    }
    const std::string& state = evidence.state.empty() ? evidence.shape : evidence.state;
    return done_by(
        evidence.account.value_or(std::string(sentence_for(property, state))), evidence, names);
}

}  // namespace

std::optional<Headline> headline_of(const Results& results,
                                    std::span<const history::Event> events,
                                    const Evidence& evidence) {
    const auto severity = severity_of(results.checks);
    if (!severity) {
        return std::nullopt;
    }
    // Words such as "stale" and "lost" assume the built-in semantics.
    if (!results.plan.model_program.empty() && evidence.property == "linearizable") {
        std::string name;
        for (const std::string& word : results.plan.model_program) {
            name += " " + word.substr(word.rfind('/') + 1);
        }
        return Headline{"No order of the operations satisfies the model" + excerpt(name),
                        *severity};
    }
    const NodeNames names(results.plan);
    std::string cause = cause_of(results, events, evidence, names);
    std::string harm = harm_of(results, events, evidence);
    bool lost = false;
    if (const Check* seen = seen_by_clients(results); seen != nullptr) {
        Circumstance circumstance = circumstance_of(*seen, events, results.plan.timing, names);
        lost = circumstance.lost;
        if (lost) {
            harm = "Lost write";
        } else if (circumstance.may_be_lost && cause.empty() && harm == "Stale read") {
            harm = "Stale read or lost write";
        }
        cause = cause.empty() ? std::move(circumstance.words) : cause;
    }
    if (harm == "No progress" && !cause.empty()) {
        cause += leaders_refusal(results, names);
    }
    if (harm.empty() && cause.empty()) {
        return std::nullopt;
    }
    return Headline{harm.empty()    ? capitalised(std::move(cause))
                    : cause.empty() ? harm
                                    : fmt::format("{}: {}", harm, cause),
                    lost ? Severity::lost_write : *severity};
}

}  // namespace squall::harness::triage
