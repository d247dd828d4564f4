#include "harness/systems/facts.hpp"

#include "nemesis/replacement.hpp"

namespace squall::harness {

const SystemFacts& systems::facts_of(std::string_view system) {
    using enum Ability;
    // clang-format off
    static constexpr std::array<std::string_view, 13> raft_messages{
        "vote_request", "vote_reply", "append_request", "append_reply", "heartbeat",
        "heartbeat_reply", "snapshot_chunk", "snapshot_reply", "timeout_now",
        "read_request", "read_reply", "forward", "forward_reply"};
    static constexpr SystemFacts of_raft_node{
        .abilities = {simulation, processes, own_raft, procedures, snapshots, members, transfers,
                      links, delays, clocks, disks, traces, positions, messages, tuning,
                      known_elections, check_quorum, leader_hints, high_load, duplicates,
                      named_keys, fail_stop, quick_restarts, plain_io, strict_traces, full_record},
        .first_client = 0,
        // A real search has no swarm plans, which give the simulator most of its long faults.
        .lasting_percent = 20,
        .message_types = raft_messages,
        .follower_message_types = 4,
        .build_flag = "",
        // A compare-and-set carries two values in a frame of 2 MiB.
        .value_bytes_max = 1'040'000,
        .link_bytes_per_timeout = std::uint32_t{256} << 10U};
    // The user declares that a program survives restores by naming their class.
    static constexpr SystemFacts of_program{
        .abilities = {processes, program, command, stdio, links, delays, clocks, disks, messages,
                      measured_elections, quick_restarts, restores, emulation}};
    static constexpr SystemFacts of_service{
        .abilities = {processes, program, definition, settings, links, delays, clocks, disks,
                      namespaces, member_hooks, optional_requests, named_keys, emulation},
        .adapt_fault = nemesis::with_empty_disks,
        .build_flag = "--system",
        .build_placeholder = "FILE",
        .build_path_hint = ", such as {folder}/build/server",
        .replicas_hint = "; see local reads and digests in docs/reference/services.md"};
    static constexpr SystemFacts of_host{
        .abilities = {simulation, program, command, settings, snapshots, links, clocks, disks,
                      name_rules, messages, lockstep, declarations, fail_stop, quick_restarts},
        .adapt_fault = nemesis::without_procedure,
        // Most libraries use this range. Those that count in ticks need all of its width.
        .election_ratio = 2,
        .dense_percent = 25,
        // If the messages are opaque, no other fault makes responses outlive their term.
        .ramps_percent = 6,
        .heavy_traffic_bytes = std::uint64_t{4} << 20U};
    // clang-format on
    static constexpr SystemFacts of_state_machine{
        .abilities = {simulation, state_machine, messages, quick_restarts, full_record},
        .build_flag = ""};
    return system == "raft-node"            ? of_raft_node
           : system == host_system          ? of_host
           : system == "service"            ? of_service
           : system == state_machine_system ? of_state_machine
                                            : of_program;
}

const SystemFacts& Plan::facts() const {
    if (!service.empty()) {
        return systems::facts_of("service");
    }
    // A plan may name a program and leave `system` at its default. Nothing is known about it then.
    const SystemFacts& named = systems::facts_of(system);
    if (!named.abilities.has(Ability::own_raft) || (program.empty() && emulated_node.empty())) {
        return named;
    }
    static const SystemFacts of_emulated_node = [facts = named]() mutable {
        facts.abilities.set(Ability::emulation, true);
        return facts;
    }();
    return program.empty() ? of_emulated_node : systems::facts_of("");
}

bool Plan::starts_programs(Tier tier) const {
    return tier == Tier::processes || has(Ability::program) || has(Ability::emulation);
}

std::string Plan::own_replay() const {
    return system == state_machine_system && !program.empty() ? program.front() : "";
}

const std::string& Plan::system_argument() const {
    return service_file.empty() ? system : service_file;
}

}  // namespace squall::harness
