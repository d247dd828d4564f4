// Chooses the user's files that a bundle needs for a replay, and their places in it.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::experiment {

struct BundleFiles {
    /// The path in the bundle of each file, by its absolute path. Relative positions are kept.
    std::map<std::filesystem::path, std::filesystem::path> places;
    std::filesystem::path definition;   ///< Its path in the bundle; empty without a service.
    std::vector<std::string> left_out;  ///< Each with its reason.
    std::vector<std::string> needed;    ///< Installed programs, which are not packed.

    /// Rewrites the paths of packed files, so that they hold in the bundle's directory.
    [[nodiscard]] std::string relocated(std::string text, bool in_definition = false) const;
};

[[nodiscard]] BundleFiles choose_bundle_files(const Plan& plan);

}  // namespace squall::harness::experiment
