// Names the group of a failure within one search or comparison. A suite's signature must keep its
// released wording. This name starts from it, merges what differs only in data, and separates rules
// and kinds of outage. Pure.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "harness/verdict/triage/evidence.hpp"

namespace squall::harness::triage {

struct Symptom {
    std::string group;  ///< One printable line.
    std::string check;  ///< The violated check, which shrinking preserves.
    Evidence evidence = {};
    std::vector<std::string> also = {};  ///< Other violated checks, taken for consequences.
    std::string known = {};              ///< The known defect of the library that explains it.
};

/// Returns the reason of the quarantine entry that covers a failure, or an empty string.
using Excuse = std::function<std::string(Tier, const Symptom&)>;

/// Returns the failure nearest to the cause, or nothing if no check is violated. A crash or an
/// outage explains no inconsistency, so one in the same run is a second symptom. The arguments are
/// those of `evidence_of`.
[[nodiscard]] std::vector<Symptom> symptoms_of(const Results& results,
                                               std::span<const history::Event> events,
                                               std::span<const checker::TraceRecord> records,
                                               std::span<const NodeMessage> messages = {});

[[nodiscard]] bool harms_consistency(const std::string& check);

}  // namespace squall::harness::triage
