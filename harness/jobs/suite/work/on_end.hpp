// The command that a suite file wants to have run at the end of every suite, to tell others of it.
#pragma once

#include <string>

#include "harness/jobs/suite/suite_file.hpp"

namespace squall::harness::suite::work {

/// Runs it in the directory of the suite file, with the path of summary.json as $1 and in
/// SQUALL_SUMMARY. What it prints is in on_end.log beside that file. That it fails or takes too
/// long is said, and changes no verdict.
void run_on_end(const suite::SuiteFile& file,
                const std::string& suite_path,
                const std::string& directory);

/// The command with the path as its last argument, unless it says itself where that belongs: it
/// has a `$`, or consists of several commands.
[[nodiscard]] std::string with_summary(const std::string& command);

}  // namespace squall::harness::suite::work
