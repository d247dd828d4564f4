#include "harness/search/shrink/sketches.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "harness/search/shrink/fault_edits.hpp"

namespace squall::harness::shrink {
namespace {

using nemesis::Action;
using nemesis::KillFault;
using nemesis::LinkFault;
using nemesis::PauseFault;
using nemesis::PlannedFault;
using std::chrono::milliseconds;

/// The nodes of a sketch in which every node has its turn.
constexpr std::uint32_t nodes_of_turns = 3;
constexpr Duration moment = milliseconds(50);

std::vector<NodeId> all_nodes(std::uint32_t count) {
    std::vector<NodeId> nodes(count);
    std::iota(nodes.begin(), nodes.end(), NodeId{1});
    return nodes;
}

/// Nothing passes between the node and the others; node 0: between any two nodes.
Action cut_off(NodeId node, std::uint32_t nodes) {
    LinkFault cut;
    for (NodeId from = 1; from <= nodes; ++from) {
        for (NodeId to = 1; to <= nodes; ++to) {
            if (from != to && (node == 0 || node == from || node == to)) {
                cut.rules[{.from = from, .to = to}].cut = true;
            }
        }
    }
    return cut;
}

template <typename Kind>
bool had(const ObservedRun& run) {
    return std::ranges::any_of(run.faults, [](const PlannedFault& fault) {
        return fault.action && std::holds_alternative<Kind>(*fault.action);
    });
}

/// What clients ask in a sketch: a mutation like one of the run, and the function that looks at its
/// effect.
class Language {
  public:
    explicit Language(const ObservedRun& run) {
        const std::vector<PlannedOperation>& named =
            run.involved.empty() ? run.operations : run.involved;
        if (named.empty() || named.back().request.function == "txn") {
            return;  // Nobody sketches transactions.
        }
        question_ = named.back().request;
        for (const auto* operations : {&run.involved, &run.operations}) {
            const auto found =
                std::ranges::find_if(*operations, [](const PlannedOperation& operation) {
                    return workloads::is_mutation(operation.request.function);
                });
            if (found != operations->end()) {
                mutation_ = found->request;
                question_ = {"read", found->request.key, {}, found->request.object};
                break;
            }
        }
        if (mutation_ &&
            (workloads::is_conditional(mutation_->function) || mutation_->function == "delete")) {
            mutation_->function = "write";
        }
    }

    [[nodiscard]] bool speaks() const { return !question_.function.empty(); }

    /// Nothing: the clients of this workload change nothing.
    [[nodiscard]] std::optional<workloads::Request> mutation(std::int64_t value) const {
        std::optional<workloads::Request> request = mutation_;
        if (request) {
            request->value = value;
        }
        return request;
    }

    [[nodiscard]] const workloads::Request& question() const { return question_; }

  private:
    std::optional<workloads::Request> mutation_;
    workloads::Request question_;
};

class Sketch {
  public:
    Sketch(const ObservedRun& run, const Language& language, std::uint32_t nodes)
        : language_(language), plan_(run.plan) {
        plan_.nodes = std::max(nodes, plan_.declared_limits.nodes_min);
        plan_.concurrency = 1;
        plan_.pinned_clients = 0;
        plan_.leader_by_writes = true;
        plan_.keys = 1;
        plan_.swarm = false;
        plan_.heal_quorum_only = false;
        plan_.deleted_operations.clear();
        plan_.fault_classes.clear();
        plan_.faults.clear();
    }

    /// A client's next operation begins when the previous one is over. Another client goes on where
    /// that one may wait for an answer in vain.
    Sketch& another_client() {
        ++plan_.concurrency;
        return *this;
    }

    Sketch& write(NodeId node, Time at) {
        if (const auto request = language_.mutation(++value_)) {
            operations_.push_back(
                {.slot = plan_.concurrency - 1, .node = node, .at = at, .request = *request});
        }
        return *this;
    }

    /// This node alone is asked.
    Sketch& read(NodeId node, Time at) {
        operations_.push_back({.slot = plan_.concurrency - 1,
                               .node = node,
                               .at = at,
                               .request = language_.question(),
                               .pinned = true});
        return *this;
    }

    Sketch& read_everywhere(Time at) {
        const std::size_t room = sketch_operations_max - operations_.size();
        for (NodeId node = 1; node <= plan_.nodes && node <= room; ++node) {
            read(node, at);
        }
        return *this;
    }

    Sketch& fault(
        std::string name, std::vector<NodeId> nodes, Time at, Duration length, Action action) {
        PlannedFault planned;
        planned.id = plan_.faults.size() + 1;
        planned.name = std::move(name);
        planned.at = at;
        planned.duration = length;
        planned.nodes = std::move(nodes);
        planned.detail = words_of(action);
        planned.action = std::move(action);
        plan_.faults.push_back(std::move(planned));
        return *this;
    }

    /// Whoever leads then is hit: by a partition, cut off from all others.
    Sketch& hit_leader(std::string name, Time at, Duration length) {
        PlannedFault planned;
        planned.id = plan_.faults.size() + 1;
        planned.name = std::move(name);
        planned.shape = "leader";
        planned.at = at;
        planned.duration = length;
        plan_.faults.push_back(std::move(planned));
        return *this;
    }

    [[nodiscard]] Plan until(Time end) const {
        Plan plan = plan_;
        plan.operations = operations_;
        plan.time_limit = end;
        return plan;
    }

  private:
    const Language& language_;
    Plan plan_;
    std::vector<PlannedOperation> operations_;
    std::int64_t value_ = 0;
};

/// When a cluster that has just started serves: it may need one election more than in the run.
Time served_by(const ObservedRun& run) {
    constexpr Time longest = std::chrono::seconds(10);
    const Duration election = run.plan.timing.election_max;
    const Time seen = run.served ? 2 * *run.served + election / 2 : 2 * election;
    return std::clamp<Time>(seen, election, std::max<Time>(longest, election));
}

/// Long enough for those who are cut off from their leader to elect another one.
Duration reign(const Plan& plan) {
    return plan.timing.election_max + plan.timing.election_max / 2;
}

/// The leader goes on answering where nobody hears it, and the others elect another one.
Plan leader_cut_off(const ObservedRun& run, const Language& language) {
    const Time at = served_by(run);
    const Time end = at + moment + reign(run.plan);
    return Sketch(run, language, nodes_of_turns)
        .write(1, at)
        .hit_leader("partition", at + moment, end - at - moment)
        .write(1, at + 2 * moment)
        .another_client()
        .write(2, end - 2 * moment)
        .read_everywhere(end - 2 * moment)
        .until(end + moment);
}

/// What a majority acknowledges after all were killed counts for less than what the third node had
/// before, if nodes forget in which term they were.
Plan majorities_in_turn(const ObservedRun& run, const Language& language) {
    // What was killed has to start, and to find out that nobody leads.
    const Duration again = std::max<Duration>(served_by(run), 4 * run.plan.timing.election_max);
    // Whoever leads is known by its answers, and must be gone before others come.
    const Duration answered = 5 * moment;
    const Time at = again;
    const Time killed = at + answered + reign(run.plan) + again;  // In the second term.
    const Time others = killed + 2 * answered + again;
    const Time end = others + again;
    return Sketch(run, language, nodes_of_turns)
        .write(1, at)
        .hit_leader("kill", at + answered, reign(run.plan))
        .write(1, killed - answered)
        .fault("kill", {1, 2}, killed, 2 * answered, KillFault{{1, 2}})
        .fault("kill", {3}, killed, others - killed, KillFault{{3}})
        .write(1, others - 2 * answered)
        .write(2, others - 2 * answered)  // Some services do not say who leads.
        .hit_leader("kill", others - answered, end - others)
        .another_client()
        .read_everywhere(end - answered)
        .until(end);
}

/// Each node in turn is out of reach while the others go on, and is asked as soon as it is back.
Plan in_turns(const ObservedRun& run,
              const Language& language,
              const std::string& name,
              const std::function<Action(NodeId)>& action) {
    Sketch sketch(run, language, nodes_of_turns);
    const Duration turn = reign(run.plan) + 4 * moment;
    Time at = served_by(run);
    for (NodeId node = 1; node <= nodes_of_turns; ++node, at += turn) {
        sketch.fault(name, {node}, at, turn, action(node))
            .write(node % nodes_of_turns + 1, at + turn - 2 * moment)
            .read(node, at + turn + milliseconds(1));
    }
    return sketch.until(at + moment);
}

/// What was in force meanwhile, cut to that time.
std::vector<PlannedFault> faults_between(const ObservedRun& run, Time since, Time end) {
    std::vector<PlannedFault> faults;
    for (const PlannedFault& fault : run.faults) {
        if (fault.at < end && fault.at + fault.duration > since) {
            PlannedFault part = fault;
            part.at = std::max(fault.at, since);
            part.duration = std::min(fault.at + fault.duration, end) - part.at;
            faults.push_back(std::move(part));
        }
    }
    std::ranges::stable_sort(faults, {}, &PlannedFault::at);
    return faults;
}

}  // namespace

std::vector<Plan> sketches(const ObservedRun& run) {
    const Language language(run);
    if (!language.speaks()) {
        return {};
    }
    const std::uint32_t nodes = run.plan.nodes;
    const std::vector<NodeId> all = all_nodes(nodes);
    const Time at = served_by(run);
    const Duration apart = reign(run.plan);
    const bool cuts = had<LinkFault>(run) && nodes > 1;
    const bool kills = had<KillFault>(run);
    const bool turns = nodes >= nodes_of_turns;
    const auto begun = [&] { return Sketch(run, language, nodes); };

    std::vector<Plan> plans{begun().write(1, at).read_everywhere(at).until(at + 4 * moment)};
    if (cuts && turns) {
        plans.push_back(leader_cut_off(run, language));
    }
    if (cuts) {
        plans.push_back(begun()
                            .fault("partition", all, at, apart, cut_off(0, nodes))
                            .write(1, at + 2 * moment)
                            .until(at + apart + moment));
    }
    if (kills) {
        plans.push_back(begun()
                            .write(1, at)
                            .fault("kill", all, at + 2 * moment, 8 * moment, KillFault{all})
                            .until(at + 11 * moment));
    }
    if (kills && turns) {
        plans.push_back(majorities_in_turn(run, language));
    }
    if (cuts && kills) {
        plans.push_back(begun()
                            .fault("partition", all, at, apart, cut_off(0, nodes))
                            .write(1, at + 2 * moment)
                            .fault("kill", all, at + 3 * moment, apart, KillFault{all})
                            .until(at + apart + 4 * moment));
    }
    if (cuts && turns) {
        plans.push_back(in_turns(
            run, language, "partition", [](NodeId node) { return cut_off(node, nodes_of_turns); }));
    }
    if (kills && turns) {
        plans.push_back(
            in_turns(run, language, "kill", [](NodeId node) { return KillFault{{node}}; }));
    }
    if (had<PauseFault>(run) && turns) {
        plans.push_back(
            in_turns(run, language, "pause", [](NodeId node) { return PauseFault{{node}}; }));
    }
    return plans;
}

std::vector<Plan> last_moments(const ObservedRun& run) {
    const Time end = run.violation.value_or(run.plan.time_limit) + milliseconds(1);
    std::vector<PlannedOperation> last;
    std::set<std::string> keys;
    for (const PlannedOperation& operation : run.involved) {
        keys.insert(operation.request.key);
    }
    for (const PlannedOperation& operation : run.operations) {
        if (operation.at < end && (keys.empty() || keys.contains(operation.request.key))) {
            last.push_back(operation);
        }
    }
    if (last.size() > sketch_operations_max) {
        last.erase(last.begin(), last.end() - sketch_operations_max);
    }
    std::vector<Plan> plans;
    std::size_t faults_before = 0;
    for (const int elections : {3, 10}) {
        const Time since = std::max(Time{}, end - elections * run.plan.timing.election_max);
        const Duration later = since > Time{} ? served_by(run) : Duration{};
        Plan plan = run.plan;
        plan.swarm = false;
        plan.heal_quorum_only = false;
        plan.deleted_operations.clear();
        plan.fault_classes.clear();
        plan.faults = faults_between(run, since, end);
        for (PlannedFault& fault : plan.faults) {
            fault.at += later - since;
        }
        plan.operations = last;
        for (PlannedOperation& operation : *plan.operations) {
            operation.at = std::max(operation.at, since) + later - since;
        }
        plan.time_limit = end - since + later;
        if (plans.empty() || plan.faults.size() > faults_before) {
            faults_before = plan.faults.size();
            plans.push_back(std::move(plan));
        }
    }
    return plans;
}

std::optional<Plan> repeated(const Plan& plan, std::uint32_t times) {
    if (!plan.operations || plan.operations->size() * times > sketch_operations_max ||
        plan.faults.size() * times > sketch_faults_max) {
        return std::nullopt;
    }
    Plan again = plan;
    for (std::uint32_t number = 1; number < times; ++number) {
        const Duration later = number * plan.time_limit;
        for (const PlannedOperation& operation : *plan.operations) {
            PlannedOperation next = operation;
            next.at += later;
            // Programs for Maelstrom expect keys of digits.
            next.request.key += next.request.key.empty() ? "" : std::to_string(number + 1);
            again.operations->push_back(std::move(next));
        }
        for (const PlannedFault& fault : plan.faults) {
            PlannedFault next = fault;
            next.id += number * plan.faults.size();
            next.at += later;
            again.faults.push_back(std::move(next));
        }
    }
    again.time_limit = times * plan.time_limit;
    again.keys = plan.keys * times;
    return again;
}

}  // namespace squall::harness::shrink
