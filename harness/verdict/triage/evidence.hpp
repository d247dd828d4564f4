// What triage reads of a failing run, and nothing else: which properties were violated and how,
// where a node's program gave up, who had which role, which faults it takes. Pure. It is made from
// results, history, traces and messages; of the plan it reads the faults and what the cluster is,
// so that it cannot learn what was switched on in the nodes.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/trace/trace.hpp"
#include "harness/run/node_message.hpp"
#include "harness/verdict/judge/results.hpp"
#include "history/event.hpp"

namespace squall::harness::triage {

struct Evidence {
    /// The violated property that is nearest to the cause: what the nodes did wrong before what
    /// clients saw of it.
    std::string property;
    /// In which way it was violated, without names and numbers; empty where the property says all.
    std::string shape;
    /// Its sentence with its names and numbers masked, by which squall 0.1.0 named a group.
    std::string sentence;
    /// The assertion that failed or the refusal, when a node ended by itself.
    std::string site;
    /// In which state it happened: who answered in which role, what was committed by then.
    std::string state;
    /// Who did it, or whom it concerns; 0: nobody in particular. Not part of the signature.
    history::NodeId node = 0;
    /// The headline's sentence, where the state's usual one was not verified for this run; "{}" is
    /// the node. Empty: the state only names a group, and nothing about it was verified.
    std::optional<std::string> account{};
    /// Classes of the faults that it takes, ascending. Not part of the signature: the same bug can
    /// be had by a cut, a pause or a kill.
    std::vector<std::string> faults;
    /// The file and line of a panic, whose message is `site`.
    std::string place{};
    /// The `site` of released versions, if it differs. Quarantine entries may still use it.
    std::string former_site{};
    friend bool operator==(const Evidence&, const Evidence&) = default;
};

/// Returns the violated check that the evidence describes, or null if there is none.
[[nodiscard]] const checker::Check* nearest_violation(const Results& results);

/// Of a run that failed, best of a shrunk one. `records`: per node in order; may be empty.
/// `messages`: in the order of `sent`; only of a simulated run.
[[nodiscard]] Evidence evidence_of(const Results& results,
                                   std::span<const history::Event> events,
                                   std::span<const checker::TraceRecord> records,
                                   std::span<const NodeMessage> messages = {});

/// The shrunk run's evidence, with what only the whole run shows of the same: that nodes answer
/// reads without leading is seen where many are read, though one read behind is left.
[[nodiscard]] Evidence with_whole_run(Evidence shrunk, const Evidence& whole);

/// The group that the failure belongs to, in words: property with site, state or shape.
[[nodiscard]] std::string signature(const Evidence& evidence);

/// "kill+partition", or "none".
[[nodiscard]] std::string words_of_faults(const Evidence& evidence);

/// `group` is the name that a search gives the failure; quarantine entries may use it.
[[nodiscard]] std::string to_json(const Evidence& evidence, const std::string& group = "");

/// Names, numbers and hashes replaced by what they stand for; at most the first clause.
[[nodiscard]] std::string shape_of(const std::string& sentence);

/// Masks what `shape_of` leaves: addresses, identifiers, durations, and the lengths of lists.
[[nodiscard]] std::string without_data(std::string_view shape);

/// Returns a group's name without the line number of its panic, which another build may shift.
[[nodiscard]] std::string without_line(const std::string& group);

}  // namespace squall::harness::triage
