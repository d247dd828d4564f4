// Text with names in braces, as descriptions of services have it: {name}, or {name:base64} for its
// Base64 form. Only what looks like a name is one, so JSON needs no escapes. {name:literal}
// stands for the text {name}.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace squall::harness::services {

using Names = std::map<std::string, std::string, std::less<>>;

/// The first name in the text that is none of `known`; nothing: all are known.
[[nodiscard]] std::optional<std::string> unknown_name(
    std::string_view text, const std::set<std::string, std::less<>>& known);

/// Names without a value stay as they are. `keep_escapes` is for a text that is filled again later.
[[nodiscard]] std::string fill(std::string_view text,
                               const Names& names,
                               bool keep_escapes = false);

}  // namespace squall::harness::services
