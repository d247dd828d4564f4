#include "harness/jobs/campaign/shrink_record.hpp"

#include <filesystem>
#include <functional>
#include <system_error>

#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::campaign {
namespace {

/// `change`: false when there is nothing to write.
void rewrite(const std::string& directory, const std::function<bool(Results&)>& change) {
    try {
        const Plan plan = experiment::read_plan(directory + "/plan.json");
        Results results = experiment::read_results(directory + "/results.json", plan);
        results.directory = directory;
        if (change(results)) {
            experiment::write_reports(directory,
                                      results,
                                      experiment::read_history(directory + "/history.jsonl"),
                                      experiment::load_node_traces(directory, NodeNames(plan)));
        }
    } catch (const Failure& failure) {
        remark("squall: the reports in {} could not be updated: {}\n", directory, failure.what());
    } catch (const UsageError& error) {
        remark("squall: the reports in {} could not be updated: {}\n", directory, error.what());
    }
}

}  // namespace

void record_shrinkage(const std::string& directory,
                      const Reproduction& measured,
                      const std::optional<Shrinkage>& shrunk_to) {
    rewrite(directory, [&](Results& results) {
        // What is left of another run knows its own rate from more tries.
        if (!results.shrunk_from) {
            results.reproduction = measured;
        }
        results.shrunk_to = shrunk_to;
        return true;
    });
}

void forget_shrinkage(const std::string& directory) {
    std::error_code ignored;
    if (!std::filesystem::exists(directory + "/shrunk", ignored)) {
        return;
    }
    rewrite(directory, [](Results& results) {
        const bool known = results.shrunk_to.has_value();
        results.shrunk_to.reset();
        return known;
    });
}

}  // namespace squall::harness::campaign
