#include "harness/drivers/process/trace_numbers.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <variant>

#include "harness/drivers/process/node/trace_headers.hpp"
#include "harness/drivers/process/process_cluster.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/support/overloaded.hpp"

namespace squall::harness::process {

namespace {

using history::NodeId;

std::set<NodeId> numbers_in(const std::string& directory) {
    std::set<NodeId> numbers;
    std::error_code ignored;
    for (const auto& file : std::filesystem::directory_iterator(directory, ignored)) {
        if (const std::optional<NodeId> number = traced_number(file.path())) {
            numbers.insert(*number);
        }
    }
    return numbers;
}

}  // namespace

TraceNumbers::TraceNumbers(const std::string& run_directory, const NodeNames& names) {
    const bool from_zero = names.number(names.nodes()) == 0;
    for (NodeId node = 1; node <= names.nodes(); ++node) {
        for (const NodeId theirs :
             numbers_in(node_directory(run_directory, names, node) + "/trace")) {
            if (from_zero || (theirs != node && node_of(theirs) == node)) {
                ours_.emplace(theirs, node);
            }
        }
    }
}

NodeId TraceNumbers::ours(NodeId theirs) const {
    const auto found = ours_.find(theirs);
    return found == ours_.end() ? theirs : found->second;
}

checker::TraceRecord TraceNumbers::translated(checker::TraceRecord record) const {
    if (ours_.empty()) {
        return record;
    }
    // As a vote or a leader 0 is nobody, also where it is somebody's number.
    const auto somebody = [this](NodeId node) { return node == 0 ? node : ours(node); };
    record.node = ours(record.node);
    std::visit(
        Overloaded{[&](checker::TraceInit& init) { init.vote = somebody(init.vote); },
                   [&](checker::TraceHardState& state) { state.vote = somebody(state.vote); },
                   [&](checker::TraceRole& role) { role.leader = somebody(role.leader); },
                   [&](checker::TraceCommit& commit) {
                       std::map<NodeId, std::uint64_t> match;
                       for (const auto& [node, index] : commit.match) {
                           match[ours(node)] = index;
                       }
                       commit.match = std::move(match);
                   },
                   [&](checker::TraceConfiguration& members) {
                       for (auto* nodes : {&members.voters, &members.outgoing, &members.learners}) {
                           std::ranges::transform(
                               *nodes, nodes->begin(), [this](NodeId node) { return ours(node); });
                           std::ranges::sort(*nodes);
                       }
                   },
                   [](const auto&) {}},
        record.body);
    return record;
}

}  // namespace squall::harness::process
