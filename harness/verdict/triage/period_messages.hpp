// The messages of the period that a liveness check has judged, and the queries that all stages of
// recovery share. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "harness/verdict/triage/judged_period.hpp"
#include "harness/verdict/triage/stoppage.hpp"

namespace squall::harness::triage::stages {

using Messages = std::vector<const NodeMessage*>;

/// Fewer messages may be lost, or cross the ends of the period, by chance.
inline constexpr std::size_t several = 3;

[[nodiscard]] bool is_from_leader(const NodeMessage& message);
[[nodiscard]] bool has_arrived(const NodeMessage& message);

/// An unrecognized message may be of any kind, so no stage may claim the absence of a kind.
[[nodiscard]] bool has_unrecognized(const Messages& messages);

[[nodiscard]] Messages only(Messages messages, const auto& wanted) {
    std::erase_if(messages, [&](const NodeMessage* message) { return !wanted(*message); });
    return messages;
}

[[nodiscard]] Messages named(const Messages& messages, std::string_view name);

/// Refers to the arguments of its constructor. All lists are in the order of sending.
struct PeriodMessages {
    PeriodMessages(const Plan& run_plan, JudgedPeriod judged, std::span<const NodeMessage> all);

    [[nodiscard]] bool is_active(NodeId node) const;

    /// Returns false if the members change, because the majority is then unknown.
    [[nodiscard]] bool is_majority(std::size_t count) const;

    [[nodiscard]] Messages between(NodeId from, NodeId to) const;

    /// Adds one of the latest requests, with its response, or else with the next response.
    [[nodiscard]] Stoppage with_round(Stoppage stoppage, const Messages& requests) const;

    const Plan& plan;
    JudgedPeriod period;
    Messages before;
    Messages during;  ///< Between nodes.
    Messages of_clients;
    bool disturbed = false;  ///< A node led or campaigned, and was also paused or down.
};

}  // namespace squall::harness::triage::stages
