#include "harness/drivers/sim/trace_files.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <system_error>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/support/overloaded.hpp"
#include "raft/trace_line.hpp"

namespace squall::harness::sim {

std::string trace_line(const checker::TraceRecord& record) {
    raft::TraceLine line(record.sequence, record.raw_time_ns, record.node, record.incarnation);
    const Overloaded add{
        [&](const checker::TraceInit& init) {
            line(raft::InitTrace{{init.term, init.vote},
                                 {init.snapshot_term, init.snapshot_index},
                                 {init.last_term, init.last_index},
                                 init.hash,
                                 init.replaced});
        },
        [&](const checker::TraceHardState& state) {
            line(raft::HardStateTrace{{state.term, state.vote}});
        },
        [&](const checker::TraceRole& role) { line.role(role.role, role.term, role.leader); },
        [&](const checker::TraceAppend& append) { line.append(append); },
        [&](const checker::TraceDurable& last) {
            line(raft::DurableTrace{{last.term, last.index}});
        },
        [&](const checker::TraceCommit& commit) {
            commit.omits_match ? line.commit_without_match(commit) : line.commit(commit);
        },
        [&](const checker::TraceApply& apply) { line.apply(apply); },
        [&](const checker::TraceSnapshot& last) {
            line(raft::SnapshotTrace{last.installed, {last.term, last.index}, last.hash});
        },
        [&](const checker::TraceBound& bound) { line.bound(bound); },
        [&](const checker::TraceConfiguration& members) {
            line.configuration(members.index, members, members.learners);
        }};
    std::visit(add, record.body);
    return std::string(line.finish());
}

void sort_traces(std::vector<checker::TraceRecord>& records) {
    // Records are costly to move, so their keys are sorted, with the position as the last part.
    using Key = std::tuple<history::NodeId, std::uint64_t, std::uint64_t, std::size_t>;
    std::vector<Key> keys;
    keys.reserve(records.size());
    for (const checker::TraceRecord& record : records) {
        keys.emplace_back(record.node, record.incarnation, record.sequence, keys.size());
    }
    if (std::ranges::is_sorted(keys)) {
        return;
    }
    std::ranges::stable_sort(keys);
    // Follows each cycle of the permutation, which needs no second vector.
    for (std::size_t start = 0; start < keys.size(); ++start) {
        checker::TraceRecord first = std::move(records[start]);
        std::size_t at = start;
        for (std::size_t from = std::exchange(std::get<3>(keys[at]), at); from != start;
             from = std::exchange(std::get<3>(keys[at]), at)) {
            records[at] = std::move(records[from]);
            at = from;
        }
        records[at] = std::move(first);
    }
}

void write_trace_files(const std::string& directory,
                       std::span<const checker::TraceRecord> records) {
    std::map<std::pair<history::NodeId, std::uint64_t>, std::string> lives;
    for (const checker::TraceRecord& record : records) {
        std::string& life = lives[{record.node, record.incarnation}];
        if (life.empty()) {
            life = raft::trace_header(record.node, record.incarnation);
        }
        life += trace_line(record);
    }
    for (const auto& [life, content] : lives) {
        const std::string parent = fmt::format("{}/nodes/{}/trace", directory, life.first);
        std::error_code ignored;  // Opening the file says what is wrong.
        std::filesystem::create_directories(parent, ignored);
        const std::string path = fmt::format("{}/trace-{}.jsonl", parent, life.second);
        std::ofstream file(path, std::ios::binary | std::ios::trunc);
        file << content;
        file.close();
        if (!file) {
            throw Failure("cannot write " + path + ": " + std::generic_category().message(errno));
        }
    }
}

}  // namespace squall::harness::sim
