#include "harness/jobs/suite/work/outputs.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <map>
#include <optional>
#include <system_error>
#include <utility>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/suite/index_page.hpp"
#include "harness/jobs/suite/retention.hpp"
#include "harness/jobs/suite/summary_outputs.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::suite::work {
namespace {

/// Of the trend, and of what is known, flaky or fixed.
constexpr std::size_t nights_max = 30;
constexpr std::size_t failures_max = 100'000;

/// A quarantined run is no copy of one that counts, even if their signatures are equal.
std::vector<store::KeptRun> runs_over_budget(store::ResultsStore& store,
                                             const suite::SuiteFile& file) {
    std::vector<store::KeptRun> runs = store.kept_runs();
    if (suite::to_delete(runs, file.disk_bytes).empty()) {
        return {};
    }
    const std::string day = today();
    std::set<std::pair<store::RowId, std::string>> quarantined;
    for (const store::FailureRow& row : store.failures(failures_max)) {
        if (row.kept && !failure_counts(file.quarantine, row.cell, row.failure, day)) {
            quarantined.emplace(row.attempt, row.failure.signature);
        }
    }
    for (store::KeptRun& run : runs) {
        for (std::string& signature : run.signatures) {
            if (quarantined.contains({run.attempt, signature})) {
                signature += "\nquarantined";
            }
        }
    }
    return suite::to_delete(runs, file.disk_bytes);
}

}  // namespace

std::string today() {
    const std::time_t now = std::time(nullptr);
    std::tm local{};
    ::localtime_r(&now, &local);
    return fmt::format("{:%Y-%m-%d}", local);
}

suite::SuiteSummary summary_of(store::ResultsStore& store,
                               store::RowId suite,
                               const suite::SuiteFile& file,
                               const std::vector<suite::LeftOut>& left_out) {
    std::vector<suite::SuitePast> nights;
    for (const store::SuiteRow& row : store.suites(store.suite(suite).name, nights_max)) {
        // One that was given up tells nothing about what it did not see.
        if (row.id == suite || (row.id < suite && row.state == store::SuiteState::finished)) {
            nights.push_back({row, store.cells(row.id), store.attempts(row.id)});
        }
    }
    std::ranges::reverse(nights);
    return suite::summarise(nights,
                            store.failures(failures_max),
                            file,
                            left_out,
                            today(),
                            store.tested(nights.back().suite.name));
}

void add_commits(suite::SuiteSummary& summary,
                 const std::vector<suite::Cell>& cells,
                 const std::vector<JudgedProgram>& programs) {
    std::map<std::pair<std::string, std::string>, std::optional<std::uint64_t>> known;
    for (suite::SuiteGroup& entry : summary.groups) {
        const triage::Origin& origin = entry.group.origin;
        const auto cell = std::ranges::find_if(
            cells, [&](const suite::Cell& each) { return entry.group.cells.contains(each.name); });
        if (origin.last_good.empty() || cell == cells.end()) {
            continue;
        }
        const std::string& folder = programs[static_cast<std::size_t>(cell - cells.begin())].folder;
        const auto [found, fresh] = known.try_emplace({origin.last_good, origin.first_bad});
        if (fresh) {
            found->second = commits_between(
                origin.last_good, origin.first_bad, folder, summary.suite.directory);
        }
        entry.commits = found->second;
    }
}

void write_outputs(const suite::SuiteSummary& summary) {
    const std::string& directory = summary.suite.directory;
    experiment::write_file(directory + "/summary.json", suite::to_json(summary));
    experiment::write_file(directory + "/summary.md", suite::markdown(summary));
    experiment::write_file(directory + "/junit.xml", suite::junit(summary));
    experiment::write_file(directory + "/index.html", suite::index_page(summary));
}

void make_room(store::ResultsStore& store,
               const suite::SuiteFile& file,
               const std::set<store::RowId>& in_use) {
    for (const store::KeptRun& run : store.kept_runs()) {
        std::error_code error;
        if (!std::filesystem::exists(run.directory, error) && !error) {
            store.mark_deleted(run.attempt);
        }
    }
    for (const store::KeptRun& run : runs_over_budget(store, file)) {
        if (in_use.contains(run.attempt)) {
            continue;
        }
        std::error_code error;
        std::filesystem::remove_all(run.directory, error);
        if (error) {
            remark("squall: cannot delete {}: {}\n", run.directory, error.message());
            continue;
        }
        store.mark_deleted(run.attempt);
    }
}

}  // namespace squall::harness::suite::work
