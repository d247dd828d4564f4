// What `squall suite` is asked to run: where its file is, what names may stand in it.
#pragma once

#include <string>

#include "harness/experiment/make_plan.hpp"
#include "harness/suite/suite_file.hpp"

namespace squall::harness::suite::work {

/// The file of a suite: a path, or the name of one that Squall brings along, such as smoke. A
/// relative path that does not exist is looked for where those are, too, with a note. Throws
/// UsageError.
[[nodiscard]] std::string find_suite_file(const std::string& name);

/// All of it. Throws UsageError.
[[nodiscard]] std::string read_suite_text(const std::string& path);

/// Of every system that there is. Programs of the user's are looked for from the file's directory.
[[nodiscard]] suite::Vocabulary suite_vocabulary(const std::string& suite_file,
                                                 const experiment::PlanOptions& flags = {});

/// Lets the given flags replace the corresponding values of every matrix. Throws UsageError.
void override_matrices(const experiment::PlanOptions& flags, suite::SuiteFile& file);

}  // namespace squall::harness::suite::work
