// Puts a group of failures in quarantine by adding an entry to the suite file. Pure.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite {

/// Of the groups those that `wanted` names: the one with this name, else all whose name contains
/// it.
[[nodiscard]] std::vector<std::string> groups_named(const std::vector<store::FailureRow>& failures,
                                                    const std::string& wanted);

struct Mute {
    std::string group;
    std::string reason;
    std::string until;  ///< As 2026-12-31; empty: for ever.
};

/// `text` of a suite file with an entry more at its end.
[[nodiscard]] std::string with_quarantine(std::string text, const Mute& mute);

/// `text` of a suite file without its entries: a suite goes on although some were added.
[[nodiscard]] std::string without_quarantine(const std::string& text);

}  // namespace squall::harness::suite
