// How bad a violation is for whoever runs the service: what it does to users, or can do to them
// where no client of this run saw it. Pure.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "checker/catalogue.hpp"
#include "checker/check.hpp"

namespace squall::harness {

using checker::Severity;

/// "lost-write", "stale-read", ...
[[nodiscard]] std::string_view name_of(Severity severity);

[[nodiscard]] std::optional<Severity> find_severity(std::string_view name);

/// Of a check that is violated; nothing for one that says nothing about the service.
[[nodiscard]] std::optional<Severity> severity_of(const checker::Check& check);

/// The worst of all that is violated.
[[nodiscard]] std::optional<Severity> severity_of(std::span<const checker::Check> checks);

}  // namespace squall::harness
