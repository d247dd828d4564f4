#include "harness/cli/suite_conclusion.hpp"

#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/suite/summary_outputs.hpp"
#include "harness/jobs/suite/work/on_end.hpp"
#include "harness/jobs/suite/work/outputs.hpp"
#include "harness/jobs/suite/work/owner.hpp"
#include "harness/jobs/suite/work/runs_folder.hpp"
#include "harness/support/exit_code.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness::cli {
namespace {

suite::SuiteSummary summary_now(const Conclusion& suite) {
    suite::SuiteSummary summary =
        suite::work::summary_of(suite.store, suite.suite, suite.file, suite.expansion.left_out);
    suite::judged_several(summary, suite.changed);
    for (const suite::Cell& cell : suite.expansion.cells) {
        for (const std::string& name : cell.like.ignored_checks) {
            add_ignored(name, summary.ignored_checks);
        }
    }
    return summary;
}

}  // namespace

std::string runs_folder(const std::string& directory, const std::string& store_path) {
    const std::string folder = suite::work::runs_folder_of(directory);
    return folder.empty() ? suite::work::runs_folder_of(store_path) : folder;
}

int conclude(const Conclusion& suite, std::optional<std::int64_t> elapsed_ms) {
    if (elapsed_ms) {
        suite.store.end_suite(suite.suite,
                              store::SuiteState::finished,
                              summary_now(suite).verdict,
                              *elapsed_ms,
                              suite::work::unix_ms());
        suite::work::make_room(suite.store, suite.file);
    }
    suite::SuiteSummary summary = summary_now(suite);
    suite::work::add_commits(summary, suite.expansion.cells, suite.programs);
    const std::string& directory = summary.suite.directory;
    print_out("{}", suite::terminal_text(summary, directory));
    return experiment::exit_after_writing(elapsed_ms ? suite::exit_code(summary) : exit_void, [&] {
        suite::work::write_outputs(summary);
        try {
            suite::work::list_nights(runs_folder(directory, suite.store_path), suite.store);
        } catch (const Failure& failure) {  // Such as a page of the user's own in its place.
            remark("squall: {}\n", failure.what());
        }
        if (elapsed_ms) {
            suite::work::run_on_end(suite.file, suite.path, directory);
        }
    });
}

}  // namespace squall::harness::cli
