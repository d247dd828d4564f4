// Works on a suite: starts cells as children, looks after them, and puts what became of them into
// the store. What to do next is decided in harness/jobs/suite; this waits, starts and writes. It
// may be killed at any moment: whoever comes next goes on from what the store says.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/jobs/suite/work/subject.hpp"
#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite::work {

struct SessionOptions {
    unsigned jobs = 2;
    unsigned process_jobs = 1;
    bool stop_on_failure = false;
    /// Runs on real processes go on after a violation.
    bool whole_runs = false;
    std::string program;                  ///< squall itself.
    std::vector<JudgedProgram> programs;  ///< What the cells test, by ordinal.
    const std::atomic<int>* stop_requests = nullptr;
    /// Whether a failure counts; those in quarantine do not stop a suite.
    std::function<bool(const suite::Cell&, const store::NewFailure&)> counts;
    /// Writes what is known by now. Called when something has ended and every minute, but rarely
    /// enough to take at most one part in fifty of the time.
    std::function<void()> write_pages = {};
};

enum class SessionEnd : std::uint8_t {
    finished,     ///< Every cell has had its turn.
    interrupted,  ///< It can be resumed.
    taken_over    ///< Somebody else works on it.
};

struct SessionResult {
    SessionEnd end;
    std::int64_t elapsed_ms;  ///< Worked on the suite, over all sessions.
};

/// Blocks until the end. This process must own the suite. Children die with the calling thread.
/// Throws Failure.
[[nodiscard]] SessionResult run_session(store::ResultsStore& store,
                                        const store::SuiteRow& suite,
                                        const suite::SuiteFile& file,
                                        const std::vector<suite::Cell>& cells,
                                        const SessionOptions& options);

}  // namespace squall::harness::suite::work
