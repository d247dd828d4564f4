// Results and signatures of squall 0.1.0 tell the kind, the place and the node of a violation in
// their sentences only. This reads them out of there, for stored files.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checker/check.hpp"

namespace squall::checker {

/// Fills in `anomaly`, `traced` and `node` of a violated check from its reason.
void read_former_words(Check& check);

/// A reason as the releases worded it. Failure groups are named after this form, so that stores and
/// quarantine entries still match when a reason is reworded.
[[nodiscard]] std::string in_released_words(std::string sentence);

/// The reason without the events that it contradicts: what groups of failures were named after.
[[nodiscard]] std::string former_title(const Check& check);

/// The kind of wrong that a sentence tells of, also with `_` for its names and numbers.
[[nodiscard]] std::optional<Anomaly> anomaly_of_words(std::string_view sentence);

}  // namespace squall::checker
