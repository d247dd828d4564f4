// A regular expression (ECMAScript) that a user gave for the answers or the log of a service.
#pragma once

#include <optional>
#include <regex>
#include <string>
#include <string_view>

namespace squall::harness::services {

class Pattern {
  public:
    /// Fits everything.
    Pattern() = default;

    /// An empty text fits everything. Throws std::regex_error.
    explicit Pattern(const std::string& text);

    /// Returns whether the user gave no expression.
    [[nodiscard]] bool empty() const { return !expression_; }

    /// Looks at the beginning of a long text only.
    [[nodiscard]] bool fits(std::string_view text) const;

    /// What its first group stands for in the text; empty: it does not fit, or has no group.
    [[nodiscard]] std::string group_in(std::string_view text) const;

  private:
    std::optional<std::regex> expression_;
};

}  // namespace squall::harness::services
