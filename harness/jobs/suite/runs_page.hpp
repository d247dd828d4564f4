// runs/index.html: all runs and nights in one file that works from disk, with links relative to its
// folder. Runs are one line each in it, so that whoever writes the page again keeps the lines of
// runs that have not changed, and reads only new ones. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite {

/// A run of no suite.
struct RunRow {
    std::string folder;  ///< Its name, beside the page.
    store::UnixMs time = 0;
    std::string name;     ///< "raft-node / register / kill".
    std::string verdict;  ///< Empty: it was ended before it had one.
    std::string finding;
    std::string version;
    std::uint64_t seed = 0;
    double ops_per_s = 0;
    std::int64_t recovery_ms = -1;
    double seconds = 0;
    std::string page;  ///< Within the folder; empty: there is none.
};

/// One line of JSON, safe inside a script element.
[[nodiscard]] std::string line_of(const RunRow& run);

/// The run's folder; empty: the line is of no run.
[[nodiscard]] std::string folder_in(std::string_view line);

/// One suite for the page.
struct NightRow {
    store::SuiteRow suite;
    std::vector<store::CellRow> cells;
    std::vector<store::AttemptRow> attempts;
    std::string folder;     ///< Of the suite, relative to the page.
    bool has_page = false;  ///< Its own index.html is there.
};

/// The nights as JSON. `nights`: oldest first. Of attempts the newest `attempts_max` are listed.
[[nodiscard]] std::string nights_json(const std::vector<NightRow>& nights,
                                      const std::vector<store::FailureRow>& failures,
                                      store::UnixMs now,
                                      std::size_t attempts_max = 10'000);

struct RunsPage {
    std::vector<std::string> runs;  ///< Lines.
    std::string nights;             ///< JSON; empty: there are none.
};

[[nodiscard]] std::string runs_page(const RunsPage& page);

/// Nothing: the text is no such page.
[[nodiscard]] std::optional<RunsPage> read_runs_page(std::string_view text);

}  // namespace squall::harness::suite
