#include "harness/drivers/process/trace_numbers.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <variant>

#include <fmt/core.h>

#include "harness/drivers/process/process_cluster.hpp"
#include "harness/run/server_ids.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/overloaded.hpp"

namespace squall::harness::process {

namespace {

using history::NodeId;

/// The number in the first line, such as `{"squall_trace":1,"node":2,"inc":1}`, of a trace.
std::optional<NodeId> number_in(const std::filesystem::path& file) {
    constexpr std::size_t header_bytes_max = 1000;
    std::string line = os::part_of(file, 0, header_bytes_max);
    line.resize(line.find('\n') == std::string::npos ? 0 : line.find('\n'));
    const std::size_t field = line.find("\"node\"");
    NodeId number = 0;
    const bool found = field != std::string::npos &&
                       std::sscanf(line.c_str() + field, "\"node\" : %9u", &number) == 1;
    return found ? std::optional(number) : std::nullopt;
}

std::set<NodeId> numbers_in(const std::string& directory) {
    std::set<NodeId> numbers;
    std::error_code ignored;
    for (const auto& file : std::filesystem::directory_iterator(directory, ignored)) {
        if (const std::optional<NodeId> number = number_in(file.path())) {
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

void trace_replacement(const std::filesystem::path& directory) {
    std::filesystem::path file;
    int incarnation = 0;
    std::optional<NodeId> number;
    do {
        file = directory / fmt::format("trace-{}.jsonl", ++incarnation);
        const std::optional<NodeId> own = number_in(file);
        number = own ? own : number;
    } while (std::filesystem::exists(file));
    if (!number) {
        return;
    }
    const std::chrono::nanoseconds now = std::chrono::steady_clock::now().time_since_epoch();
    std::ofstream out(file);
    out << fmt::format(R"({{"squall_trace":1,"node":{0},"inc":{1}}})"
                       "\n"
                       R"({{"seq":0,"t":{2},"node":{0},"inc":{1},"type":"init","term":0,"vote":0,)"
                       R"("snapshot_term":0,"snapshot_index":0,"last_term":0,"last_index":0,)"
                       R"("hash":"0000000000000000","replaced":true}})"
                       "\n",
                       *number,
                       incarnation,
                       now.count());
    if (!out.flush()) {
        throw Failure("cannot write " + file.string());
    }
}

}  // namespace squall::harness::process
