// Values for explanations. A read may return a million elements, and a sentence shows a few.
#pragma once

#include <string>

#include "history/value.hpp"

namespace squall::checker {

/// Returns a text of a few hundred bytes at most. A longer one loses its middle.
[[nodiscard]] std::string abridged_text(std::string text);

/// Returns `to_text`, abridged. A list that is cut says how many elements it has.
[[nodiscard]] std::string abridged(const history::Value& value);

}  // namespace squall::checker
