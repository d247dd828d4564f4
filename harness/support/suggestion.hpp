// What was probably meant by a name that does not exist.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace squall::harness {

/// "; did you mean \"...\"?" when one of the names is close enough, else what there is to choose
/// from.
[[nodiscard]] std::string suggestion(std::string_view word, const std::vector<std::string>& names);

}  // namespace squall::harness
