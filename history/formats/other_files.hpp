// Accounts for the files of a directory that stands for a history.
#pragma once

#include <string>

#include "history/formats/unused_input.hpp"

namespace squall::history::formats {

/// Adds the files that Jepsen and Squall do not write beside a history. They cannot matter, because
/// both tools keep all operations in one file.
void add_files_beside_history(const std::string& history, UnusedInput& unused);

/// Adds the files that etcd's robustness tests do not write into a report. JSON files and the files
/// of a client matter, because they may hold operations.
void add_files_of_etcd_report(const std::string& directory, UnusedInput& unused);

}  // namespace squall::history::formats
