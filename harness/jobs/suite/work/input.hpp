// What `squall suite` is asked to run: where its file is, what names may stand in it.
#pragma once

#include <atomic>
#include <string>

#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/jobs/suite/work/subject.hpp"

namespace squall::harness::suite::work {

/// The file of a suite: a path, or the name of one that Squall brings along, such as smoke. A
/// relative path that does not exist is looked for where those are, too, with a note. Throws
/// UsageError.
[[nodiscard]] std::string find_suite_file(const std::string& name);

/// All of it. Throws UsageError.
[[nodiscard]] std::string read_suite_text(const std::string& path);

/// Programs of the user's are looked for from the file's directory.
[[nodiscard]] suite::Context suite_context(const std::string& suite_file,
                                           const request::Request& flags = {});

/// Measures, once for each program, the election timeouts that `squall run` would measure. They
/// are stored in `folder` by seed and program, and a stored value is never measured again. A run
/// that finds a violation stays in its cell's directory, for `read_attempt`.
void measure_elections(std::vector<suite::Cell>& cells,
                       const std::vector<JudgedProgram>& programs,
                       const store::SuiteRow& suite,
                       const std::string& folder,
                       const std::atomic<int>& stop_requests);

}  // namespace squall::harness::suite::work
