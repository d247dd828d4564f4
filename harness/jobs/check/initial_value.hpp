// What objects begin with, where the file does not say it and the flag --init was not given. Nobody
// is accused of what another beginning explains.
#pragma once

#include <string>

#include "history/formats/format.hpp"
#include "history/value.hpp"

namespace squall::harness::check {

/// Registers that may have begun with 0 as well as with nothing. A read of nil contradicts 0, so
/// that nothing else is excused.
[[nodiscard]] bool may_begin_with_zero(const history::formats::Imported& imported);

/// The warning for a verdict that improved when 0 replaced nil as the initial value.
[[nodiscard]] std::string warning_of_zero(const std::string& name);

/// For whoever knows better. `found`: what a read returned before anything had written it.
[[nodiscard]] std::string hint_of_initial(const history::Value& found);

}  // namespace squall::harness::check
