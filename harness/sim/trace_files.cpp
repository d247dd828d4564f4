#include "harness/sim/trace_files.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/compile.h>
#include <fmt/format.h>

#include "harness/failure.hpp"
#include "history/line_buffer.hpp"

namespace squall::harness::sim {
namespace {

using history::LineBuffer;
using history::put_parts;

/// `name` includes the comma before it, the colon and the opening bracket.
template <typename Range, typename Put>
void put_list(LineBuffer& out, std::string_view name, const Range& range, const Put& put) {
    put_parts(out, name);
    std::string_view separator;
    for (const auto& each : range) {
        put_parts(out, std::exchange(separator, ","));
        put(out, each);
    }
    out.push_back(name.ends_with('[') ? ']' : '}');
}

void put_number(LineBuffer& out, std::uint64_t number) {
    put_parts(out, number);
}

void put_hash(LineBuffer& out, std::uint64_t hash) {
    fmt::format_to(fmt::appender(out), FMT_COMPILE(R"("{:016x}")"), hash);
}

void put_match(LineBuffer& out, const std::pair<const history::NodeId, std::uint64_t>& match) {
    put_parts(out, "\"", match.first, "\":", match.second);
}

void put_effect(LineBuffer& out, const checker::TraceEffect& effect) {
    if (effect.session == 0) {
        put_parts(out, "null");
    } else {
        put_parts(out, "[", effect.session, ",", effect.sequence, "]");
    }
}

/// Writes the type of a record and its fields.
struct BodyWriter {
    LineBuffer& out;

    void operator()(const checker::TraceInit& init) const {
        put_parts(out, R"("init","term":)", init.term, R"(,"vote":)", init.vote);
        put_parts(out, R"(,"snapshot_term":)", init.snapshot_term);
        put_parts(out, R"(,"snapshot_index":)", init.snapshot_index);
        put_parts(out, R"(,"last_term":)", init.last_term);
        put_parts(out, R"(,"last_index":)", init.last_index, R"(,"hash":)");
        put_hash(out, init.hash);
        put_parts(out, init.replaced ? R"(,"replaced":true)" : "");
    }

    void operator()(const checker::TraceHardState& state) const {
        put_parts(out, R"("hard_state","term":)", state.term, R"(,"vote":)", state.vote);
    }

    void operator()(const checker::TraceRole& role) const {
        put_parts(out, R"("role","role":")", role.role, R"(","term":)", role.term);
        put_parts(out, R"(,"leader":)", role.leader);
    }

    void operator()(const checker::TraceAppend& append) const {
        put_parts(out, R"("append","first":)", append.first);
        put_list(out, R"(,"terms":[)", append.terms, put_number);
    }

    void operator()(const checker::TraceDurable& durable) const {
        put_parts(out, R"("durable","term":)", durable.term, R"(,"index":)", durable.index);
    }

    void operator()(const checker::TraceCommit& commit) const {
        put_parts(out, R"("commit","index":)", commit.index, R"(,"term":)", commit.term);
        put_list(out, R"(,"match":{)", commit.match, put_match);
    }

    void operator()(const checker::TraceApply& apply) const {
        put_parts(out, R"("apply","first":)", apply.first);
        put_list(out, R"(,"terms":[)", apply.terms, put_number);
        put_list(out, R"(,"hashes":[)", apply.hashes, put_hash);
        if (!apply.effects.empty()) {
            put_list(out, R"(,"effects":[)", apply.effects, put_effect);
        }
    }

    void operator()(const checker::TraceSnapshot& snapshot) const {
        put_parts(out, R"("snapshot","installed":)", snapshot.installed ? "true" : "false");
        put_parts(out, R"(,"term":)", snapshot.term, R"(,"index":)", snapshot.index, R"(,"hash":)");
        put_hash(out, snapshot.hash);
    }

    void operator()(const checker::TraceBound& bound) const {
        put_parts(out, R"("bound","what":")", bound.what, R"(","value":)", bound.value);
        put_parts(out, R"(,"limit":)", bound.limit);
    }

    void operator()(const checker::TraceConfiguration& configuration) const {
        put_parts(out, R"("configuration","index":)", configuration.index);
        put_list(out, R"(,"voters":[)", configuration.voters, put_number);
        put_list(out, R"(,"outgoing":[)", configuration.outgoing, put_number);
        put_list(out, R"(,"learners":[)", configuration.learners, put_number);
    }
};

}  // namespace

std::string trace_line(const checker::TraceRecord& record) {
    LineBuffer out;
    put_parts(out, R"({"seq":)", record.sequence, R"(,"t":)", record.raw_time_ns);
    put_parts(out, R"(,"node":)", record.node, R"(,"inc":)", record.incarnation, R"(,"type":)");
    std::visit(BodyWriter{out}, record.body);
    put_parts(out, "}\n");
    return fmt::to_string(out);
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
            life = fmt::format(R"({{"squall_trace":1,"node":{},"inc":{}}})"
                               "\n",
                               record.node,
                               record.incarnation);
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
