#include "harness/drivers/sim/virtual_world.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/sim/between.hpp"
#include "harness/run/plan/crash_points.hpp"
#include "harness/run/server_ids.hpp"
#include "nemesis/trigger.hpp"

namespace squall::harness::sim {

using std::chrono::microseconds;
using std::chrono::milliseconds;

namespace {

constexpr Duration poll_interval = milliseconds(200);
constexpr Duration first_start_max = milliseconds(20);
constexpr Duration client_latency_min = microseconds(100);
constexpr Duration client_latency_max = microseconds(1000);

}  // namespace

VirtualWorld::VirtualWorld(const Plan& plan,
                           TraceFeed& traces,
                           MessageLog& messages,
                           MembersBook::AddressOf address_of)
    : traces_(traces),
      messages_(messages),
      network_(plan.seed, plan.nodes, plan.link_latency),
      members_book_(plan, nemesis::ReplacementId::fresh, std::move(address_of)),
      awaits_messages_(nemesis::awaits_messages(plan.faults)),
      client_stream_(plan.seed, "client-links"),
      start_stream_(plan.seed, "starts"),
      power_stream_(plan.seed, "power"),
      watches_disks_(std::ranges::any_of(plan.faults, awaits_disk)) {}

void VirtualWorld::add(Seat& added, VirtualMachine& machine) {
    added.machine = &machine;
    if (watches_disks_) {
        machine.name_disk_calls();
    }
    seats_.push_back(&added);
    order_start(added, between(start_stream_.bits(machine.id(), 0), {}, first_start_max));
}

void VirtualWorld::start_polling(const Plan& plan) {
    events_.push(poll_interval, NodesPolled{});
    if (needs_members(plan)) {
        events_.push(poll_interval, MembersWatched{});
    }
}

void VirtualWorld::handle_next() {
    now_ = events_.next_time();
    events_.handle_next([this](Happening&& happening) {
        std::visit([this](auto&& event) { on(std::forward<decltype(event)>(event)); },
                   std::move(happening));
    });
}

void VirtualWorld::take_inputs(std::vector<harness::Input>& inputs) {
    inputs.clear();
    inputs.swap(inputs_);
}

Duration VirtualWorld::client_latency(std::uint64_t request, bool reply) const {
    return between(
        client_stream_.bits(request, reply ? 1 : 0), client_latency_min, client_latency_max);
}

void VirtualWorld::on(NodesPolled&& /*event*/) {
    for (Seat* each : seats_) {
        tell(*each);
    }
    events_.push(now_ + poll_interval, NodesPolled{});
}

void VirtualWorld::tell_changes(Seat& owner) {
    Told told{.up = owner.machine->running()};
    if (const auto status = told.up ? owner.machine->claimed_standing() : std::nullopt) {
        told = {.up = true, .role = status->role, .leader = node_of(status->leader)};
        if (status->role == raft::Role::leader) {
            latest_led_ = std::max(latest_led_, status->term);
        }
    }
    if (told != owner.told) {
        tell(owner);
    }
}

void VirtualWorld::tell(Seat& owner) {
    Observed observed{
        .node = owner.machine->id(), .up = owner.machine->running(), .role = "unknown"};
    owner.told = {.up = observed.up};
    if (const auto status = observed.up ? owner.machine->claimed_standing() : std::nullopt) {
        observed.role = raft::to_string(status->role);
        observed.term = status->term;
        observed.leader = node_of(status->leader);
        owner.told = {.up = true, .role = status->role, .leader = observed.leader};
    }
    if (observed.up) {
        observed.applied = owner.machine->applied();
        observed.reads_locally = reads_locally();
    }
    report(std::move(observed));
}

std::optional<NodeId> VirtualWorld::behind(raft::Index index,
                                           std::span<const NodeId> without) const {
    for (const Seat* each : seats_) {
        if (each->machine->running() && std::ranges::count(without, each->machine->id()) == 0 &&
            each->machine->applied() < index) {
            return each->machine->id();
        }
    }
    return std::nullopt;
}

bool VirtualWorld::majority_runs(std::span<const NodeId> without) const {
    const auto runs = [without](const Seat* each) {
        return each->machine->running() && std::ranges::count(without, each->machine->id()) == 0;
    };
    return 2 * static_cast<std::size_t>(std::ranges::count_if(seats_, runs)) > seats_.size();
}

checker::Check VirtualWorld::converge(const RunRecord& record, std::span<const NodeId> without) {
    constexpr Duration between_writes = milliseconds(50);
    const Plan& plan = record.plan;
    if (checker::Check observed = convergence_check(plan, record.recovery, !without.empty());
        observed.verdict == checker::Verdict::invalid) {
        return observed;
    }
    const raft::Index committed = highest_commit(without);
    const Time end = now_ + plan.recovery_bound;
    std::optional<NodeId> late = behind(committed, without);
    const bool owes_writes = majority_runs(without);
    bool written = !owes_writes;
    for (Time next_write = now_;
         (!written || late || !members_book_.restored()) && next_event() <= end;) {
        if (!written && now_ >= next_write) {
            write_something();
            next_write = now_ + between_writes;
        }
        handle_next();
        late = behind(committed, without);
        written = written || has_written(committed, without);
    }
    RecoveryFacts facts;
    facts.behind = late.value_or(0);
    facts.committed = committed;
    facts.members_missing = !members_book_.restored();
    facts.write_missing = !written;
    facts.idle = record.recovery.idle;
    return convergence_check(plan, facts, !without.empty());
}

std::optional<NodeId> VirtualWorld::owing_answers(std::span<const NodeId> without) const {
    for (const Seat* each : seats_) {
        const NodeId id = each->machine->id();
        if (each->machine->running() && std::ranges::count(without, id) == 0 && owes_answers(id)) {
            return id;
        }
    }
    return std::nullopt;
}

checker::Check VirtualWorld::await_answers(const Plan& plan, std::span<const NodeId> without) {
    constexpr int elections_waited = 10;
    checker::Check check;
    check.name = "unanswered";
    check.detector = "answers";
    if (!majority_runs(without)) {
        check.idle = true;
        check.details = {"not checked: no majority was up in the end"};
        return check;
    }
    // A follower may wait this long for the response to large values that it forwarded.
    const int for_large_values = plan.value_bytes > 0 ? 256 : 0;
    const Duration patience = std::max(
        plan.recovery_bound, (elections_waited + for_large_values) * plan.timing.election_max);
    const Time end = now_ + patience;
    while (owing_answers(without) && next_event() <= end) {
        handle_next();
    }
    if (const std::optional<NodeId> silent = owing_answers(without)) {
        check.verdict = checker::Verdict::invalid;
        check.node = *silent;
        check.reason = fmt::format(
            "n{} had a client's request and did not answer it within {:.3f} s after the final "
            "reads, although the cluster had healed and served other requests",
            *silent,
            history::to_seconds(patience));
    }
    return check;
}

}  // namespace squall::harness::sim
