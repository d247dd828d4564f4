// Reads suites on a machine without FUSE, on which every program exists.
#pragma once

#include <string>
#include <vector>

#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::suite {

inline Context words() {
    static const systems::Machine machine = [] {
        systems::Machine fake = experiment::this_machine();
        fake.path_of = std::identity();
        fake.obstacle_to_fuse = fake.obstacle_to_mounts = [] { return std::string("no FUSE"); };
        return fake;
    }();
    return {machine};
}

/// The message of the UsageError; "" when there is none.
inline std::string refusal(const std::string& text) {
    try {
        static_cast<void>(expand(read_suite(text, "s.toml", words()), "s.toml", words()));
        return "";
    } catch (const UsageError& error) {
        return error.what();
    }
}

inline std::vector<std::string> names(const std::string& text) {
    std::vector<std::string> found;
    for (const Cell& cell : expand(read_suite(text, "s.toml", words()), "s.toml", words()).cells) {
        found.push_back(cell.name);
    }
    return found;
}

inline const std::string head = "[suite]\nname = \"night\"\nbudget = \"10m\"\n";

}  // namespace squall::harness::suite
