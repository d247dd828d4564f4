// The file of `--mapping`, which describes the fields of a history (docs/reference/formats.md).
#pragma once

#include <string>

#include "history/formats/format.hpp"

namespace squall::harness::check {

/// Throws UsageError with the line and a remedy.
[[nodiscard]] history::formats::FieldMapping read_history_mapping(const std::string& file);

}  // namespace squall::harness::check
