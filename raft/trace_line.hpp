// The lines of a trace file (docs/reference/trace-format.md), for real and simulated nodes.
#pragma once

#include <concepts>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/compile.h>
#include <fmt/format.h>

#include "raft/membership.hpp"
#include "raft/trace.hpp"

namespace squall::raft {

[[nodiscard]] inline std::string trace_header(NodeId node, std::uint64_t incarnation) {
    return fmt::format(R"({{"squall_trace":1,"node":{},"inc":{}}})", node, incarnation) + '\n';
}

/// Visits exactly one event. The named functions also accept the checker's records, whose fields
/// have the same names, so that the simulator does not have to copy their lists.
class TraceLine {
  public:
    TraceLine(std::uint64_t sequence,
              std::int64_t time_ns,
              NodeId node,
              std::uint64_t incarnation) {
        add(R"({"seq":)", sequence, R"(,"t":)", time_ns);
        add(R"(,"node":)", node, R"(,"inc":)", incarnation, R"(,"type":)");
    }

    void operator()(const InitTrace& event) {
        add(R"("init","term":)", event.hard_state.term, R"(,"vote":)", event.hard_state.voted_for);
        add(R"(,"snapshot_term":)", event.snapshot.term);
        add(R"(,"snapshot_index":)", event.snapshot.index);
        add(R"(,"last_term":)", event.last.term, R"(,"last_index":)", event.last.index);
        add(R"(,"hash":)", Hash{event.hash}, event.replaced ? R"(,"replaced":true)" : "");
    }

    void operator()(const HardStateTrace& event) {
        add(R"("hard_state","term":)", event.hard_state.term);
        add(R"(,"vote":)", event.hard_state.voted_for);
    }

    void operator()(const DurableTrace& event) {
        add(R"("durable","term":)", event.last.term, R"(,"index":)", event.last.index);
    }

    void operator()(const SnapshotTrace& event) {
        add(R"("snapshot","installed":)", event.installed ? "true" : "false");
        add(R"(,"term":)", event.last.term, R"(,"index":)", event.last.index);
        add(R"(,"hash":)", Hash{event.hash});
    }

    void operator()(const RoleTrace& event) {
        role(to_string(event.role), event.term, event.leader);
    }

    void operator()(const AppendTrace& event) { append(event); }

    void operator()(const CommitTrace& event) { commit(event); }

    void operator()(const ApplyTrace& event) { apply(event); }

    void operator()(const BoundTrace& event) { bound(event); }

    void operator()(const ConfigurationTrace& event) {
        configuration(event.index, *event.members, non_voters(event.members));
    }

    void role(std::string_view name, Term term, NodeId leader) {
        add(R"("role","role":")", name, R"(","term":)", term, R"(,"leader":)", leader);
    }

    void append(const auto& event) {
        add(R"("append","first":)", event.first);
        add_numbers(R"(,"terms":[)", event.terms);
    }

    void commit_without_match(const auto& event) {
        add(R"("commit","index":)", event.index, R"(,"term":)", event.term);
    }

    void commit(const auto& event) {
        commit_without_match(event);
        add_list(R"(,"match":{)", event.match, [&](const auto& match) {
            add("\"", match.first, "\":", match.second);
        });
    }

    void apply(const auto& event) {
        add(R"("apply","first":)", event.first);
        add_numbers(R"(,"terms":[)", event.terms);
        add_list(R"(,"hashes":[)", event.hashes, [&](std::uint64_t hash) { add(Hash{hash}); });
        if (!event.effects.empty()) {
            add_list(R"(,"effects":[)", event.effects, [&](const auto& effect) {
                if (effect.session == 0) {
                    add("null");
                } else {
                    add("[", effect.session, ",", effect.sequence, "]");
                }
            });
        }
    }

    void bound(const auto& event) {
        add(R"("bound","what":")", event.what, R"(","value":)", event.value);
        add(R"(,"limit":)", event.limit);
    }

    void configuration(Index index, const auto& members, const std::vector<NodeId>& learners) {
        add(R"("configuration","index":)", index);
        add_numbers(R"(,"voters":[)", members.voters);
        add_numbers(R"(,"outgoing":[)", members.outgoing);
        add_numbers(R"(,"learners":[)", learners);
    }

    /// Returns the line with its newline. The view lives as long as this object.
    [[nodiscard]] std::string_view finish() {
        add("}\n");
        return {out_.data(), out_.size()};
    }

  private:
    enum class Hash : std::uint64_t {};

    void add_part(std::string_view text) { out_.append(text); }

    void add_part(std::integral auto number) { out_.append(fmt::format_int(number)); }

    void add_part(Hash hash) {
        fmt::format_to(
            fmt::appender(out_), FMT_COMPILE(R"("{:016x}")"), static_cast<std::uint64_t>(hash));
    }

    void add(const auto&... parts) { (add_part(parts), ...); }

    /// `name` includes the comma before it, the colon and the opening bracket.
    void add_list(std::string_view name, const auto& items, const auto& add_item) {
        add(name);
        std::string_view separator;
        for (const auto& item : items) {
            add(std::exchange(separator, ","));
            add_item(item);
        }
        out_.push_back(name.ends_with('[') ? ']' : '}');
    }

    void add_numbers(std::string_view name, const auto& numbers) {
        add_list(name, numbers, [&](std::uint64_t number) { add(number); });
    }

    fmt::memory_buffer out_;
};

}  // namespace squall::raft
