// The flags of `squall compare`.
#pragma once

#include "harness/jobs/compare/work/options.hpp"

namespace CLI {
class App;
}

namespace squall::harness::cli {

void add_compare_options(CLI::App& command, compare::work::CompareOptions& options);

}  // namespace squall::harness::cli
