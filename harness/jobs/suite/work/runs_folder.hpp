// Keeps runs/index.html up to date: after every run, and while a suite runs. Reads only what is
// new, replaces the page in one step, and never touches a page that is somebody else's.
#pragma once

#include <string>

#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::suite::work {

/// The folder whose page lists `path`, absolute: the one in which it lies, if that is called runs.
/// Empty: there is none.
[[nodiscard]] std::string runs_folder_of(const std::string& path);

/// A run of no suite has ended in a folder of its own under runs/. Says it when the page cannot be
/// written: a verdict does not depend on it.
void list_run(const std::string& directory);

/// The same with the nights of the store; does nothing without a folder. Throws Failure.
void list_nights(const std::string& runs_folder, store::ResultsStore& store);

}  // namespace squall::harness::suite::work
