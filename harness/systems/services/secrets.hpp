// Finds the passwords and tokens in a definition or a command line, and replaces them in any text.
// Each gets the same substitute everywhere, so that nodes and clients still agree on it. Pure.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::services {

class Secrets {
  public:
    /// Takes those of the plan's definition and commands.
    explicit Secrets(const Plan& plan);

    /// Adds the values that follow names such as `password` or `token`, or stand in a URL.
    void collect(std::string_view original);

    /// The same for a log or for source code, where most such values are no secrets. It takes only
    /// those that look like one, and in code only string literals.
    void collect_likely(std::string_view text, bool is_code);

    /// Returns the numbers of the lines that may still hold a secret.
    [[nodiscard]] std::set<std::size_t> suspicious_lines(std::string_view text, bool is_code) const;

    /// Also removes PEM blocks of private keys. A secret that could be an ordinary word or number
    /// is replaced only where `collect` would look.
    [[nodiscard]] std::string hidden_in(std::string_view text) const;

    [[nodiscard]] std::size_t count() const { return count_; }

  private:
    void add(const std::string& secret);
    void add_named(std::string_view name, const std::string& value);
    void add_arguments(const std::vector<std::string>& words);
    [[nodiscard]] bool is_substitute(std::string_view value) const;

    std::map<std::string, std::string, std::greater<>> substitutes_;
    std::size_t count_ = 0;
};

/// Returns whether a flag, variable or file with this name probably holds a secret.
[[nodiscard]] bool names_secret(std::string_view name);

[[nodiscard]] bool has_private_key(std::string_view text);

}  // namespace squall::harness::services
