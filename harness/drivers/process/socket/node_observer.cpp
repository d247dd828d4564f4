#include "harness/drivers/process/socket/node_observer.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "checker/trace/body.hpp"
#include "harness/systems/messages/neutral_message.hpp"
#include "raft/bulk.hpp"
#include "raft/message.hpp"

namespace squall::harness::process {

namespace {

/// Returns whether a procedure of the operator may halve or double the timeouts.
bool changes_timing(const Plan& plan) {
    return std::ranges::count(plan.fault_classes, "operator") > 0 ||
           std::ranges::any_of(plan.faults, [](const nemesis::PlannedFault& fault) {
               const auto* member =
                   fault.action ? std::get_if<nemesis::MemberFault>(&*fault.action) : nullptr;
               return fault.name == "operator" ||
                      (member != nullptr && member->procedure.timing_percent != 0);
           });
}

bool has_unworkable_timing(const Plan& plan) {
    return std::ranges::any_of(plan.faults, [](const nemesis::PlannedFault& fault) {
        const auto* member =
            fault.action ? std::get_if<nemesis::MemberFault>(&*fault.action) : nullptr;
        return member != nullptr && member->procedure.unworkable();
    });
}

checker::rules::Setup raft_node_setup(const Plan& plan) {
    const int spread = has_unworkable_timing(plan) ? 1000 : changes_timing(plan) ? 2 : 1;
    // A leader waits longer for a follower whose link carries large messages.
    const Duration transfer = raft::bulk::transfer_time(
        std::size_t{2} * plan.concurrency * plan.value_bytes, plan.timing.election_min);
    return {.voters = founders_of(plan),
            .members = checker::rules::Members::traced,
            .features = {.pre_vote = true,
                         .check_quorum = true,
                         .stickiness = true,
                         .read_index = true,
                         .leases = plan.lease > Duration{}},
            .reads = true,
            .traces_hard_state = true,
            .traces_durable = true,
            .election_min = plan.timing.election_min / spread,
            .election_max = (plan.timing.election_max + transfer) * spread,
            .ignored = plan.ignored_checks,
            .node_of = node_of};
}

/// No rule needs these lines, which make up most of a trace.
bool is_irrelevant(std::string_view line) {
    constexpr std::array marks{R"("type":"append")",
                               R"("type":"commit")",
                               R"("type":"apply")",
                               R"("type":"bound")",
                               R"("squall_trace")"};
    return std::ranges::any_of(
        marks, [line](const char* mark) { return line.find(mark) != std::string_view::npos; });
}

/// Throws checker::Malformed.
checker::TraceRecord trace_record_of(std::string_view line) {
    const auto json = nlohmann::json::parse(line, nullptr, false);
    if (!json.is_object()) {
        throw checker::Malformed{};
    }
    return {.node = checker::node_id(json, "node"),
            .incarnation = checker::number(json, "inc"),
            .sequence = checker::number(json, "seq"),
            .body = checker::trace_body_of(json)};
}

}  // namespace

NodeObserver::NodeObserver(const Plan& plan) : rules_(raft_node_setup(plan)) {}

void NodeObserver::observe(const std::vector<Event>& events, Time origin) {
    for (auto& [node, process] : processes_) {
        process.trace_is_current = false;
    }
    for (const Event& event : events) {
        now_ = event.at - origin;
        try {
            std::visit([this](const auto& what) { on(what); }, event.what);
        } catch (const checker::Malformed&) {
            on(Suspended{"a readable trace of every node"});
        }
    }
}

void NodeObserver::on(const Sent& sent) {
    const std::optional<raft::Envelope> envelope = raft::decode(sent.payload, sent.from, sent.to);
    if (!envelope) {
        on(Suspended{"messages in a format that this version of Squall knows"});
        return;
    }
    // The log is a ring, which must not lose the messages before a violation.
    sent_since_violation_ += rules_.holds() ? 0U : 1U;
    if (now_ >= Time{} && sent_since_violation_ < messages_max / 2) {
        sent.transit->logged = log_.sent(now_, *envelope, Fate::under_way);
    }
    // Forwarded client requests make no claim about a node's state.
    if (suspended_ || std::holds_alternative<raft::Forward>(envelope->message) ||
        std::holds_alternative<raft::ForwardReply>(envelope->message)) {
        return;
    }
    read_trace(processes_[node_of(sent.from)]);
    auto& message = sent.transit->message.emplace(sim::neutral_message(*envelope, true));
    message.sent = now_;
    rules_.sent(message);
}

void NodeObserver::on(const Ended& ended) {
    InTransit& transit = *ended.transit;
    log_.ended(now_, std::exchange(transit.logged, 0), ended.fate);
    if (transit.message && ended.fate == Fate::arrived) {
        rules_.delivered(*transit.message);
    }
}

void NodeObserver::on(const Started& started) {
    const NodeId node = node_of(started.server);
    Process& process = processes_[node];
    if (started.predecessor_traced) {
        read_trace(process);
    }
    // A response that is still on its way must not be attributed to the new process.
    for (const std::uint64_t id : process.reads) {
        rules_.read_ended(process.server, id, false);
    }
    process = Process();
    process.server = started.server;
    process.trace_file = started.trace_file;
    rules_.started(started.server);
    rules_.clock_fault(started.server, faulty_clocks_[node]);
}

void NodeObserver::on(const Traced& traced) {
    if (!suspended_) {
        add_trace(processes_[traced.node], traced.bytes);
    }
}

void NodeObserver::on(const LostState& lost) {
    if (const ServerId server = processes_[lost.node].server; server != 0) {
        rules_.lost_state(server);
    }
}

void NodeObserver::on(const ClockSet& clock) {
    faulty_clocks_[clock.node] = clock.faulty;
    if (const ServerId server = processes_[clock.node].server; server != 0) {
        rules_.clock_fault(server, clock.faulty);
    }
}

void NodeObserver::on(const ReadBegan& read) {
    if (Process& process = processes_[read.node]; process.server != 0) {
        process.reads.insert(read.id);
        rules_.read_began(process.server, read.id);
    }
}

void NodeObserver::on(const ReadEnded& read) {
    Process& process = processes_[read.node];
    if (process.reads.erase(read.id) == 0) {
        return;
    }
    if (read.index) {
        read_trace(process);
    }
    rules_.read_ended(process.server, read.id, read.index.has_value(), read.index);
}

void NodeObserver::on(const Suspended& suspended) {
    if (!std::exchange(suspended_, true)) {
        rules_.suspend(suspended.missing);
    }
}

void NodeObserver::read_trace(Process& process) {
    if (suspended_ || process.trace_file.empty() || std::exchange(process.trace_is_current, true)) {
        return;
    }
    if (!process.trace.is_open()) {
        process.trace.open(process.trace_file, std::ios::binary);
    }
    process.trace.clear();  // The file may have grown.
    std::array<char, 16384> piece{};
    while (!process.trace.eof()) {
        process.trace.read(piece.data(), piece.size());
        if (!process.trace.is_open() || process.trace.bad()) {
            throw checker::Malformed{};
        }
        add_trace(process, {piece.data(), static_cast<std::size_t>(process.trace.gcount())});
    }
}

void NodeObserver::add_trace(Process& process, std::string_view bytes) {
    std::string& text = process.partial_line;
    if (text.size() > checker::max_trace_line_bytes) {
        throw checker::Malformed{};
    }
    const std::size_t searched = text.size();
    text.append(bytes);
    std::size_t begin = 0;
    for (std::size_t end = text.find('\n', searched); end != std::string::npos;
         end = text.find('\n', begin)) {
        const std::string_view line = std::string_view(text).substr(begin, end - begin);
        if (!is_irrelevant(line)) {
            rules_.traced(trace_record_of(line));
        }
        begin = end + 1;
    }
    text.erase(0, begin);
}

std::string_view payload_kind(std::string_view payload) {
    const std::optional<raft::Envelope> envelope = raft::decode(payload, 0, 0);
    return envelope ? sim::message_kind(envelope->message) : "";
}

}  // namespace squall::harness::process
