#include "harness/search/states.hpp"

#include <algorithm>
#include <optional>

namespace squall::harness::search {
namespace {

enum class Step : std::uint8_t {
    restart,
    vote,
    role,
    truncation,
    first_append,
    first_commit,
    snapshot,
    installation,
    configuration,
    configuration_commit
};

enum class TracedRole : std::uint8_t { follower, pre_candidate, candidate, leader };

struct NodeView {
    TracedRole role = TracedRole::follower;
    std::uint64_t term = 0;
    std::uint64_t saved_term = 0;
    std::uint64_t last_term = 0;
    std::uint64_t last_index = 0;
    std::uint64_t commit = 0;
    std::uint64_t commit_term = 0;
    std::optional<Time> restarted{};
    const checker::TraceConfiguration* members = nullptr;
};

class Abstraction {
  public:
    explicit Abstraction(const Plan& plan) : plan_(plan), nodes_(plan.nodes + 1) {}

    /// Returns the state after the record if it is a protocol event. It must outlive this object.
    std::optional<std::uint64_t> add(const checker::TraceRecord& record) {
        if (record.node == 0 || record.node >= nodes_.size()) {
            return std::nullopt;
        }
        now_ = Time(record.raw_time_ns);
        NodeView& node = nodes_[record.node];
        const std::optional<Step> step =
            std::visit([&](const auto& body) { return follow(node, body); }, record.body);
        term_max_ = std::max(term_max_, node.term);
        commit_max_ = std::max(commit_max_, node.commit);
        if (!step) {
            return std::nullopt;
        }
        const NodeId leader = leader_besides(record.node);
        return static_cast<std::uint64_t>(*step) << 40U |
               std::uint64_t{plan_.lease != Duration{}} << 32U | standing(record.node) << 16U |
               (leader == 0 ? 0 : standing(leader));
    }

    [[nodiscard]] std::set<std::uint64_t> standings() const {
        std::set<std::uint64_t> all;
        for (NodeId node = 1; node < nodes_.size(); ++node) {
            all.insert(standing(node));
        }
        return all;
    }

  private:
    static std::optional<Step> when(bool holds, Step step) {
        return holds ? std::optional(step) : std::nullopt;
    }

    template <typename Body>
    static std::optional<Step> follow(NodeView& /*node*/, const Body& /*body*/) {
        return std::nullopt;
    }

    std::optional<Step> follow(NodeView& node, const checker::TraceInit& init) const {
        const bool again = node.term > 0 || init.term > 0;
        node = {.term = init.term,
                .saved_term = init.term,
                .last_term = init.last_term,
                .last_index = init.last_index,
                .commit = init.snapshot_index,
                .restarted = again ? std::optional(now_) : std::nullopt};
        return when(again, Step::restart);
    }

    static std::optional<Step> follow(NodeView& node, const checker::TraceHardState& state) {
        node.term = std::max(node.term, state.term);
        node.saved_term = state.term;
        return when(state.vote != 0, Step::vote);
    }

    static std::optional<Step> follow(NodeView& node, const checker::TraceRole& role) {
        node.term = role.term;
        node.role = role.role == "leader"          ? TracedRole::leader
                    : role.role == "candidate"     ? TracedRole::candidate
                    : role.role == "pre_candidate" ? TracedRole::pre_candidate
                                                   : TracedRole::follower;
        return Step::role;
    }

    static std::optional<Step> follow(NodeView& node, const checker::TraceAppend& append) {
        const bool truncates = append.first <= node.last_index;
        const std::uint64_t before = node.last_term;
        node.last_index = append.first + append.terms.size() - 1;
        node.last_term = append.terms.empty() ? before : append.terms.back();
        return truncates ? Step::truncation : when(node.last_term != before, Step::first_append);
    }

    static std::optional<Step> follow(NodeView& node, const checker::TraceCommit& commit) {
        const bool of_members = node.members != nullptr && node.commit < node.members->index &&
                                node.members->index <= commit.index;
        const bool first = commit.term != node.commit_term;
        node.commit = commit.index;
        node.commit_term = commit.term;
        return of_members ? Step::configuration_commit : when(first, Step::first_commit);
    }

    static std::optional<Step> follow(NodeView& node, const checker::TraceSnapshot& snapshot) {
        if (snapshot.index > node.last_index) {
            node.last_index = snapshot.index;
            node.last_term = snapshot.term;
        }
        return snapshot.installed ? Step::installation : Step::snapshot;
    }

    std::optional<Step> follow(NodeView& node, const checker::TraceConfiguration& members) {
        node.members = &members;
        if (latest_ == nullptr || members.index > latest_->index) {
            latest_ = &members;
        }
        return when(members.index > 0, Step::configuration);
    }

    /// Returns the other node that has led the highest term and has not stepped down, or 0.
    [[nodiscard]] NodeId leader_besides(NodeId node) const {
        NodeId leader = 0;
        for (NodeId other = 1; other < nodes_.size(); ++other) {
            if (other != node && nodes_[other].role == TracedRole::leader &&
                nodes_[other].term >= nodes_[leader].term) {
                leader = other;
            }
        }
        return leader;
    }

    [[nodiscard]] std::uint64_t standing(NodeId id) const {
        const NodeView& node = nodes_[id];
        auto bits = static_cast<std::uint64_t>(node.role);
        const auto flag = [&bits](bool holds) { bits = bits << 1U | (holds ? 1U : 0U); };
        flag(node.term < term_max_);
        flag(node.last_term < node.term);
        flag(node.role == TracedRole::leader && node.saved_term < node.term);
        flag(node.last_index < commit_max_);
        flag(node.restarted && now_ - *node.restarted < plan_.timing.election_max);
        const checker::TraceConfiguration* members = node.members;
        const bool told = members != nullptr;
        flag(told && std::ranges::count(members->voters, id) == 0);
        flag(told && std::ranges::count(members->learners, id) > 0);
        flag(told && !members->outgoing.empty());
        flag(told && members->index > node.commit);
        flag(told && members->voters != latest_->voters);
        return bits;
    }

    const Plan& plan_;
    std::vector<NodeView> nodes_;  ///< By id. Element 0 stays empty.
    const checker::TraceConfiguration* latest_ = nullptr;
    std::uint64_t term_max_ = 0;
    std::uint64_t commit_max_ = 0;
    Time now_{};
};

}  // namespace

std::vector<Moment> moments_of(const Plan& plan,
                               Time origin,
                               std::span<const checker::TraceRecord> traces) {
    Abstraction abstraction(plan);
    std::vector<Moment> moments;
    for (const checker::TraceRecord& record : traces) {
        const Time at = Time(record.raw_time_ns) - origin;
        if (at >= plan.time_limit) {
            break;
        }
        if (const auto state = abstraction.add(record); state && at > Time{}) {
            moments.push_back({*state, at, record.node});
        }
    }
    return moments;
}

std::set<std::uint64_t> standings_after(const Plan& plan,
                                        std::span<const checker::TraceRecord> traces) {
    Abstraction abstraction(plan);
    for (const checker::TraceRecord& record : traces) {
        static_cast<void>(abstraction.add(record));
    }
    return abstraction.standings();
}

}  // namespace squall::harness::search
