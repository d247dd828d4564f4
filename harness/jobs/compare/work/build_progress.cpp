#include "harness/jobs/compare/work/build_progress.hpp"

#include <sstream>

#include "harness/support/os/files.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::compare::work {

void BuildProgress::poll(const std::string& log) {
    const auto elapsed =
        std::chrono::duration_cast<std::chrono::seconds>(std::chrono::steady_clock::now() - began_);
    if (elapsed < due_) {
        return;
    }
    due_ = elapsed + period;
    std::string steps;
    std::istringstream in(os::tail_of(log, 16384));
    for (std::string line; std::getline(in, line);) {
        if (line.starts_with('[') && line.find(" steps] ") != std::string::npos) {
            steps = line.substr(1, line.find(']') - 1) + ", ";
        }
    }
    remark("squall: building the {}: {}{}:{:02}\n",
           role_,
           steps,
           elapsed.count() / 60,
           elapsed.count() % 60);
}

}  // namespace squall::harness::compare::work
