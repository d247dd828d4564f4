// A model that a user's program implements (docs/reference/model-programs.md).
//
// A step may have several results. The state of this model is therefore the set of all states that
// the program could be in, which makes it deterministic. The program is asked once for each pair of
// a state and an operation.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checker/model.hpp"
#include "harness/run/record.hpp"
#include "history/compact_history.hpp"

namespace squall::harness::experiment {

/// Describes a history that was imported from another tool.
struct HistoryOrigin {
    std::string file;
    bool has_structs = false;  ///< Arguments and results are JSON texts.
    std::map<history::ClientId, history::ClientId> renumbered_clients;
};

/// Starts the program, and rewrites the history for it. The model's functions throw Failure if the
/// program breaks the protocol, and std::bad_alloc when its responses exceed `bytes`. They must not
/// be called concurrently.
[[nodiscard]] std::unique_ptr<checker::Model> start_program_model(
    const std::vector<std::string>& command,
    std::uint64_t bytes,
    history::CompactHistory& history,
    const HistoryOrigin& origin = {});

/// Makes the program absolute, and each argument that has a dot or a slash and exists relative to
/// `directory`. Throws UsageError unless the program starts and responds to `init`.
[[nodiscard]] std::vector<std::string> load_model_program(std::vector<std::string> command,
                                                          const std::string& directory);

/// Sets `model_check` if the plan has a model program. If that program fails, the run becomes void.
void run_model_program(const checker::Budget& budget, RunRecord& record);

}  // namespace squall::harness::experiment
