// What a suite judges: the programs that its cells on processes run, and what their version
// commands say.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/jobs/experiment/fingerprint.hpp"
#include "harness/jobs/suite/cells.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite::work {

struct Subject {
    experiment::Fingerprint fingerprint;
    std::map<std::string, std::string> said;  ///< By the version commands, by name of the program.
};

/// Runs the version commands, in the directory of the suite file. Throws UsageError when one fails.
[[nodiscard]] Subject subject_of(const suite::SuiteFile& file,
                                 const std::string& suite_path,
                                 const std::vector<suite::Cell>& cells);

/// The program of one cell.
struct JudgedProgram {
    store::TestedProgram tested;
    std::string folder;  ///< Where it lies: a checkout there knows its versions.
};

/// By ordinal of the cell. A version is what the program's version command says, or its
/// description's; else the commit of the checkout in which it lies; else a hash of it.
/// `directory` takes a temporary file.
[[nodiscard]] std::vector<JudgedProgram> judged_programs(const suite::SuiteFile& file,
                                                         const Subject& subject,
                                                         const std::vector<suite::Cell>& cells,
                                                         const std::string& directory);

/// How many commits lie between two versions, the later one included; nothing where git does not
/// know both, or where there are none. `directory` takes a temporary file.
[[nodiscard]] std::optional<std::uint64_t> commits_between(const std::string& earlier,
                                                           const std::string& later,
                                                           const std::string& folder,
                                                           const std::string& directory);

}  // namespace squall::harness::suite::work
