#include "harness/drivers/emulated/logging_cluster.hpp"

#include <algorithm>
#include <ranges>
#include <sstream>
#include <utility>

#include <fmt/format.h>

#include "checker/progress.hpp"
#include "harness/drivers/process/node/trace_headers.hpp"
#include "harness/drivers/process/teardown.hpp"
#include "harness/run/trace_setup.hpp"
#include "harness/support/failure.hpp"
#include "history/assert.hpp"

namespace squall::harness::emulated {

namespace {

/// A node's clock has its own origin and rate. So the last event of each write gets the time of
/// that write, and the events that were buffered before it keep their distance from it.
void use_run_times(std::span<const Time> line_times, std::vector<checker::TraceRecord>& records) {
    // The records are the last lines, after the header.
    for (std::span rest(records); !rest.empty() && !line_times.empty();) {
        const Time written = line_times.back();
        const auto before = static_cast<std::size_t>(std::ranges::lower_bound(line_times, written) -
                                                     line_times.begin());
        const std::size_t count =
            before == 0 ? rest.size() : std::min(rest.size(), line_times.size() - before);
        const std::int64_t offset = written.count() - rest.back().raw_time_ns;
        const std::int64_t previous = before == 0 ? 0 : line_times[before - 1].count();
        for (checker::TraceRecord& record : rest.last(count)) {
            record.raw_time_ns = std::clamp(record.raw_time_ns + offset, previous, written.count());
        }
        rest = rest.first(rest.size() - count);
        line_times = line_times.first(before);
    }
}

}  // namespace

void LoggingCluster::scan_logs_with(process::ServiceLogs& logs) {
    SQUALL_ASSERT(session_.unbatched && logs_ == nullptr);
    logs_ = &logs;
    for (NodeId id = 1; id <= plan_.nodes; ++id) {
        logs.listen(id, [this, id](std::string_view role, std::uint64_t term) {
            trace(
                member(id).node,
                checker::TraceRole{
                    .role = std::string(role), .term = term, .leader = role == "leader" ? id : 0});
        });
    }
}

void LoggingCluster::launch(lockstep::HostedNode& node, Launch program) {
    if (!logs_->keep_traces()) {
        program.command.environment.emplace("SQUALL_TRACE_DIR", trace_directory);
    }
    std::ranges::copy(std::views::keys(trace_files_[node.id()]),
                      std::back_inserter(program.earlier_traces));
    node.start(now_, {}, program_field(program));
}

/// A restored node cannot know that its earlier promises are void, but the trace checker must.
void LoggingCluster::restored(NodeId id) {
    std::optional<checker::TraceRecord> latest;
    for (const auto& [name, file] : trace_files_[id]) {
        std::istringstream in(file.text);
        const std::vector<checker::TraceRecord> records = checker::load_trace(in, name).records;
        if (!records.empty() && (!latest || records.back().incarnation > latest->incarnation)) {
            latest = records.back();
        }
    }
    if (latest) {
        const std::uint64_t next =
            std::max<std::uint64_t>(latest->incarnation, trace_files_[id].size()) + 1;
        trace_files_[id].try_emplace(
            fmt::format("trace-{}.jsonl", next),
            TraceFile{process::replacement_trace(latest->node, next, now_), {now_, now_}});
    }
}

void LoggingCluster::await(Time deadline, const std::function<std::string()>& why) {
    for (std::string missing; !session_.failed && !crashed_ && !(missing = why()).empty();
         handle_next()) {
        if (next_event() > deadline) {
            throw Failure(missing);
        }
    }
}

void LoggingCluster::take_away(NodeId id) {
    away_.insert(id);
    empty_.insert(id);
    kill(member(id));
}

void LoggingCluster::bring_back(NodeId id) {
    if (away_.erase(id) > 0) {
        restart(member(id));
    }
}

void LoggingCluster::start_node(NodeId id) {
    if (away_.contains(id) || std::ranges::any_of(restarts_, [id](const auto& entry) {
            return std::ranges::count(entry.second.nodes, id) > 0;
        })) {
        return;
    }
    if (empty_.erase(id) > 0) {
        if (member(id).node.incarnation() > 0) {
            observer_.rules().lost_state(id);
        }
        prepare(member(id).node);
    }
    HostedCluster::start_node(id);
}

bool LoggingCluster::begin_own_fault(FaultId id, const nemesis::Fault& fault) {
    const auto* stop = std::get_if<nemesis::RestartFault>(&fault.action);
    // If the hook node.stop is left out, the faults settings and restore kill the node.
    if (stop == nullptr || std::ranges::count(session_.offer.faults, "restart") == 0) {
        return false;
    }
    Restart& begun = restarts_[id] = {stop->nodes, versions_.change(*stop)};
    for (const NodeId node : stop->nodes) {
        if (member(node).node.up()) {
            begun.awaited.insert(node);
            ask_to_stop(member(node));
        }
    }
    return true;
}

void LoggingCluster::ask_to_stop(Member& owner) {
    lockstep::HostedNode& node = owner.node;
    if (!stopping_.insert(node.id()).second) {
        return;
    }
    const process::Wiring::Stop method = stop_method();
    call_at(now_ + method.timeout.value_or(process::restart_grace),
            [this, &owner, life = node.incarnation()] {
                if (owner.node.up() && owner.node.incarnation() == life) {
                    stops_overdue_[owner.node.id()] += owner.node.paused() ? 0 : 1;
                    kill(owner);
                }
            });
    if (method.signal == 0) {
        run_stop_hook(node.id());
        return;
    }
    node.deliver(
        node.line_from_squall(fmt::format(R"("type":"signal","number":{})", method.signal)));
    advance(owner);
}

void LoggingCluster::exited(Member& owner, lockstep::CaughtPanic&& end) {
    const NodeId id = owner.node.id();
    const bool as_asked = checker::ended_on_request(end.how);
    if (!stopping_.contains(id) || !(as_asked || (any_exit_code() && end.code >= 0))) {
        crashed_ = true;
        HostedCluster::exited(owner, std::move(end));
        return;
    }
    if (!as_asked) {
        excused_exits_[id] = end.how;
    }
    kill(owner);
}

void LoggingCluster::node_ended(NodeId id) {
    HostedCluster::node_ended(id);
    stopping_.erase(id);
    for (auto& [fault, each] : restarts_) {
        if (each.awaited.erase(id) > 0 && !member(id).broken) {
            each.stopped_at.push_back(now_);
        }
    }
    end_restarts();
}

bool LoggingCluster::heal_own_fault(FaultId id, const nemesis::Action& /*action*/) {
    if (!restarts_.contains(id)) {
        return false;
    }
    // The fault is still active, and would keep its nodes from starting.
    call_at(now_, [this, id] {
        restarts_.at(id).healed = true;
        end_restarts();
    });
    return true;
}

void LoggingCluster::end_restarts() {
    for (auto entry = restarts_.begin(); entry != restarts_.end();) {
        auto& [id, each] = *entry;
        if (!each.healed || !each.awaited.empty()) {
            ++entry;
            continue;
        }
        each.effect["nodes_stopped"] = std::ssize(each.stopped_at);
        std::int64_t& down = each.effect["down_ms"];
        for (const Time stopped : each.stopped_at) {
            down += (now_ - stopped) / std::chrono::milliseconds(1);
        }
        inputs_.emplace_back(FaultEnded{id, std::move(each.effect)});
        for (const NodeId node : each.nodes) {
            restart(member(node));
        }
        entry = restarts_.erase(entry);
    }
}

void LoggingCluster::hear(NodeId id, const lockstep::ProgramOutput& output) {
    if (output.is_log) {
        logs_->hear(id, output.bytes);
    } else if (!output.trace_file.empty()) {
        TraceFile& file = trace_files_[id][output.trace_file];
        file.text += output.bytes;
        file.line_times.insert(file.line_times.end(),
                               static_cast<std::size_t>(std::ranges::count(output.bytes, '\n')),
                               now_);
    }
}

void LoggingCluster::conclude(RunRecord& record, std::span<const NodeId> without) {
    // A program declares no traces, so nothing is missing if it writes none.
    std::erase_if(record.trace_checks, [](const checker::Check& check) {
        return check.verdict == checker::Verdict::unknown;
    });
    HostedCluster::conclude(record, without);
    record.host_elections.reset();
    check_trace_files(record);
    for (NodeId id = 1; id <= plan_.nodes; ++id) {
        process::remark_on_restarts(id, excused_exits_[id], stops_overdue_[id], record.remarks);
    }
    for (NodeId id = 1; id <= plan_.nodes; ++id) {
        if (const auto& counters = member(id).node.disk().counters();
            counters.write_errors + counters.sync_errors + counters.refusals_for_room > 0) {
            record.remarks.emplace_back(
                "a disk error cuts the power of a simulated node, so only squall run tests how the "
                "program handles it");
            break;
        }
    }
}

/// A program may buffer its events, so they need not have come in the order in which they happened.
void LoggingCluster::check_trace_files(RunRecord& record) {
    checker::TraceChecker files(checker::TraceOrder::per_node);
    set_up_for(plan_, files);
    std::vector<checker::TraceRecord> all;
    for (auto& [id, texts] : trace_files_) {
        const auto first = std::ssize(all);
        for (auto& [name, file] : texts) {
            std::istringstream in(std::move(file.text));
            const std::string place = fmt::format("nodes/{}/trace/{}", id, name);
            checker::LoadedTrace loaded = checker::load_trace(in, place);
            if (loaded.error) {
                record.trace_checks.push_back({.name = fmt::format("trace of n{}", id),
                                               .detector = "trace",
                                               .verdict = checker::Verdict::unknown,
                                               .reason = *loaded.error});
            }
            use_run_times(file.line_times, loaded.records);
            std::ranges::move(loaded.records, std::back_inserter(all));
        }
        std::ranges::stable_sort(
            all.begin() + first, all.end(), {}, &checker::TraceRecord::incarnation);
    }
    if (all.empty()) {
        return;
    }
    for (const checker::TraceRecord& event : all) {
        files.add(event);
    }
    for (checker::Check& check : files.results()) {
        const auto known =
            std::ranges::find(record.trace_checks, check.name, &checker::Check::name);
        if (check.verdict == checker::Verdict::unknown) {
            continue;
        }
        if (known == record.trace_checks.end()) {
            record.trace_checks.push_back(std::move(check));
        } else if (known->idle || check.verdict > known->verdict) {
            *known = std::move(check);
        }
    }
    std::ranges::stable_sort(all, {}, &checker::TraceRecord::raw_time_ns);
    traces_.keep(std::move(all));
}

}  // namespace squall::harness::emulated
