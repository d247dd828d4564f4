#include "harness/jobs/experiment/inspection.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "checker/progress.hpp"
#include "harness/jobs/experiment/earlier_rule.hpp"
#include "harness/jobs/experiment/emulated_host.hpp"
#include "harness/jobs/experiment/host_process.hpp"
#include "harness/jobs/experiment/source_lines.hpp"
#include "harness/support/failure.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/dialect/quote.hpp"
#include "harness/verdict/report/story.hpp"
#include "harness/verdict/triage/assignments.hpp"
#include "harness/verdict/triage/blocked_tasks.hpp"
#include "harness/verdict/triage/last_changes.hpp"
#include "harness/verdict/triage/stoppage.hpp"

namespace squall::harness::experiment {
namespace {

constexpr std::size_t quotes_max = 3;
constexpr std::size_t suspects_max = 3;

struct SentMessage {
    std::string dest;
    std::string stack;
    std::string quote{};  ///< Empty if the message's own line is unknown.
};

/// What a node revealed in one step.
struct Inspection {
    std::vector<SentMessage> messages;
    std::vector<std::pair<std::string, Stack>> receivers;  ///< With the responding peer.
    std::vector<Task> tasks;
    std::vector<triage::Assignment> assignments;
    Time started{};     ///< The first step of this incarnation.
    std::string crash;  ///< Every text that may have the stack of its end.
};

std::string text_in(const nlohmann::json& object, const char* field) {
    const auto found = object.find(field);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

std::optional<std::uint64_t> number_in(const nlohmann::json& object, const char* field) {
    const auto found = object.find(field);
    return found != object.end() && found->is_number_unsigned()
               ? std::optional(found->get<std::uint64_t>())
               : std::nullopt;
}

void read_inspected(std::string_view line, std::span<const Time> times, Inspection& found) {
    const std::string_view raw_body = dialect::value_at(line, "body");
    if (dialect::value_at(line, "dest") != R"("squall")") {
        if (!found.messages.empty() && found.messages.back().quote.empty()) {
            found.messages.back().quote = *dialect::quote_of(raw_body);
        }
        return;
    }
    const auto body = nlohmann::json::parse(raw_body, nullptr, false);
    const std::string type = text_in(body, "type");
    if (type == "sender") {
        found.messages.push_back({text_in(body, "to"), text_in(body, "stack")});
    } else if (type == "receiver") {
        found.receivers.emplace_back(text_in(body, "from"), first_stack(text_in(body, "stack")));
    } else if (type == "crashed") {
        found.crash += text_in(body, "message") + "\n" + text_in(body, "stack");
    } else if (const std::uint64_t step = number_in(body, "step").value_or(0);
               type == "assignment" && step >= 1 && step <= times.size()) {
        found.assignments.push_back({.variable = text_in(body, "variable"),
                                     .name = text_in(body, "name"),
                                     .peer = text_in(body, "peer"),
                                     .old_value = text_in(body, "old"),
                                     .new_value = text_in(body, "new"),
                                     .at = times[step - 1],
                                     .saved = !body.contains("saved") || body["saved"] != false,
                                     .stack = first_stack(text_in(body, "stack"))});
    } else if (type == "task") {
        const std::optional<std::uint64_t> waited = number_in(body, "waited_ms");
        found.tasks.push_back({.id = number_in(body, "id").value_or(0),
                               .state = text_in(body, "state"),
                               .stack = first_stack(text_in(body, "stack")),
                               .waited = waited ? std::optional<Duration>(std::chrono::milliseconds(
                                                      std::min<std::uint64_t>(*waited, UINT32_MAX)))
                                                : std::nullopt,
                               .awaits_lock = body.contains("holder"),
                               .holder = number_in(body, "holder").value_or(0),
                               .locked_at = first_stack(text_in(body, "locked_at")),
                               .serves = body.contains("serves") && body["serves"] == true});
    }
}

class Inspector {
  public:
    Inspector(Results& results, const lockstep::Transcript& transcript)
        : results_(results), transcript_(transcript) {}

    /// Inspects the node's last step before that time.
    [[nodiscard]] Inspection inspect(NodeId node, Time before) const {
        const Plan& plan = results_.plan;
        Inspection found;
        try {
            std::unique_ptr<lockstep::Host> host;
            if (plan.has(Ability::emulation)) {
                host = std::make_unique<EmulatedHost>(plan.start_bound);
            } else {
                host = std::make_unique<HostProcess>(
                    plan.program,
                    plan.start_bound,
                    std::map<std::string, std::string>{{"SQUALL_INSPECT", "1"}});
            }
            const auto step = transcript_.inspect(*host, node, before);
            for (const std::string& line : step.lines) {
                read_inspected(line, step.times, found);
            }
            found.started = step.times.empty() ? Time{} : step.times.front();
            found.crash.insert(0, step.errors + "\n");
        } catch (const Failure&) {
            // The finding stands without its stacks.
        }
        return found;
    }

    void add_crash(const checker::Check& crash) {
        // A crash is the node's last step, because it is never started again.
        const Inspection found = inspect(crash.node, Time::max());
        add_stack(results_, first_stack(found.crash));
        add_assignments(
            "state",
            crash.node,
            triage::latest_assignments(found.assignments, triage::state_behind(crash), false));
        // Most crashes read an entry that is gone, far from the code that removed it.
        add_assignments("log cut", crash.node, triage::last_cut(found.assignments));
    }

    /// A start only reloads the durable state, so its assignments rank below those before it.
    static void merge_earlier_life(const Inspection& ended, Inspection& found) {
        const auto after_start = [](const Inspection& life) {
            return std::ranges::find_if(life.assignments, [&life](const triage::Assignment& each) {
                return each.at > life.started + std::chrono::milliseconds(10);
            });
        };
        found.assignments.insert(after_start(found), after_start(ended), ended.assignments.end());
    }

    /// Prefers what a restart has lost, if the clues blame one.
    void add_changes(const triage::ConcernedState& state, Time moment, bool in_loop) {
        if (state.variables.empty()) {
            return;
        }
        Inspection found = inspect(state.node, moment);
        const auto restart = std::ranges::find(results_.clues, true, &Clue::is_restart);
        if (restart != results_.clues.end() && restart->node == state.node) {
            const Inspection ended = inspect(state.node, *restart->at + Duration(1));
            if (auto lost = triage::unsaved_assignments(ended.assignments, state); !lost.empty()) {
                add_assignments("unsaved", state.node, std::move(lost));
                return;
            }
            if (std::ranges::contains(state.variables, "log") ||
                std::ranges::contains(state.variables, "vote")) {
                merge_earlier_life(ended, found);
            }
        }
        add_assignments(
            "state", state.node, triage::latest_assignments(found.assignments, state, in_loop));
    }

    /// Adds the last changes of a follower's log, and any decrease that Raft does not allow.
    void add_background(const triage::Stoppage& stoppage) {
        constexpr std::size_t nodes_max = 2;
        constexpr std::size_t changes_max = 2;
        for (const NodeId node :
             std::span(stoppage.suspects).first(std::min(stoppage.suspects.size(), nodes_max))) {
            const Inspection found = inspect(node, stoppage.to);
            add_assignments("lowered", node, triage::last_decrease(found.assignments));
            if (node == stoppage.mismatched) {
                auto changes = triage::latest_assignments(
                    found.assignments, {node, {"log", "snapshot"}}, false);
                changes.resize(std::min(changes.size(), changes_max));
                add_assignments("state", node, std::move(changes));
            }
        }
    }

    /// Shows where the handling of a response ended, unless several arrived together.
    void add_receiver(const NodeMessage& response) {
        if (response.fate != Fate::arrived) {
            return;
        }
        const NodeNames names(results_.plan);
        auto receivers = inspect(response.to, response.received + Duration(1)).receivers;
        std::erase_if(receivers,
                      [&](const auto& each) { return each.first != names.name(response.from); });
        if (receivers.size() != 1) {
            return;
        }
        Stack& stack = receivers.front().second;
        add_source_lines(results_.plan, std::array{&stack});
        constexpr std::size_t frames_max = 2;
        Clue clue{.label = "handled", .lines = {}};
        std::string lead = fmt::format("{:.3f} s, {} took the response of {} as far as ",
                                       history::to_seconds(response.received),
                                       names.name(response.to),
                                       names.name(response.from));
        for (const std::string& place : triage::stack_lines(stack, frames_max)) {
            clue.lines.push_back(std::exchange(lead, "  called from ") + place);
        }
        if (!clue.lines.empty()) {
            results_.clues.push_back(std::move(clue));
        }
    }

    /// Continues the clue about an earlier violation with the assignments that led to it.
    void add_earlier(const checker::Check& stated, const report::Material& material) {
        const auto [check, moment] = earlier_rule(results_, stated, material);
        const auto clue = std::ranges::find(results_.clues, earlier_label, &Clue::label);
        if (check == nullptr || clue == results_.clues.end()) {
            return;
        }
        const triage::ConcernedState state = triage::state_behind(*check);
        for (triage::Assignment& each : triage::latest_assignments(
                 inspect(state.node, *moment + Duration(1)).assignments, state, false)) {
            clue->lines.push_back(line_of(state.node, each));
        }
    }

    /// Of two nodes whose traces contradict each other, either may be at fault.
    void add_changes(checker::Check violation, const report::Material& material) {
        const auto add = [&] {
            if (const auto moment =
                    report::moment_of(violation, material, results_.monotonic_origin)) {
                add_changes(triage::state_behind(violation), *moment + Duration(1), false);
            }
        };
        add();
        if (violation.traced.size() > 1 && violation.traced[1].node != violation.traced[0].node) {
            violation.traced = {violation.traced[1]};
            violation.node = violation.traced.front().node;
            add();
        }
    }

    void add_sender(const checker::QuotedMessage& message, std::vector<std::string>& lines) {
        std::vector<SentMessage> sent = inspect(message.from, message.sent).messages;
        if (std::ranges::count(sent, message.text, &SentMessage::quote) > 0) {
            std::erase_if(sent,
                          [&](const SentMessage& each) { return each.quote != message.text; });
        }
        // A replaced node has a new name, but its messages are told apart by their text.
        const std::string dest = fmt::format("n{}", message.to);
        std::erase_if(sent, [&](const SentMessage& each) {
            return each.dest != dest && each.quote != message.text;
        });
        std::vector<Stack> stacks;
        std::ranges::transform(sent, std::back_inserter(stacks), [](const SentMessage& each) {
            return first_stack(each.stack);
        });
        std::vector<Stack*> all;
        std::ranges::transform(
            stacks, std::back_inserter(all), [](Stack& stack) { return &stack; });
        add_source_lines(results_.plan, all);
        // The innermost frames are often the same helper for all messages.
        constexpr std::size_t frames_max = 3;
        std::set<std::vector<std::string>> places;
        for (const Stack& stack : stacks) {
            places.insert(triage::stack_lines(stack, frames_max));
        }
        if (places.size() != 1) {
            return;
        }
        std::string lead = fmt::format(
            "{:.3f} s, n{} to n{}: ", history::to_seconds(message.sent), message.from, message.to);
        for (const std::string& place : *places.begin()) {
            lines.push_back(std::exchange(lead, "  called from ") + place);
        }
    }

    static void add_stack(Results& results, Stack stack) {
        constexpr std::size_t frames_max = 5;
        add_source_lines(results.plan, std::array{&stack});
        if (auto lines = triage::stack_lines(stack, frames_max); !lines.empty()) {
            results.clues.insert(results.clues.begin(),
                                 {.label = "stack", .lines = std::move(lines)});
        }
    }

  private:
    [[nodiscard]] std::string line_of(NodeId node, triage::Assignment& assignment) const {
        add_source_lines(results_.plan, std::array{&assignment.stack});
        return triage::assignment_line(NodeNames(results_.plan).name(node), assignment);
    }

    void add_assignments(const char* label,
                         NodeId node,
                         std::vector<triage::Assignment> assignments) {
        Clue clue{.label = label, .lines = {}};
        for (triage::Assignment& each : assignments) {
            clue.lines.push_back(line_of(node, each));
        }
        if (!clue.lines.empty()) {
            results_.clues.push_back(std::move(clue));
        }
    }

    Results& results_;
    const lockstep::Transcript& transcript_;
};

/// Returns whether the tasks show a lasting wait for a lock, which makes other nodes irrelevant.
bool add_tasks(Results& results, NodeId node, std::vector<Task> tasks, bool only_locks) {
    std::vector<Stack*> stacks;
    for (Task& task : tasks) {
        stacks.insert(stacks.end(), {&task.stack, &task.locked_at});
    }
    add_source_lines(results.plan, stacks);
    triage::Blockage blockage = triage::blockage_of(tasks, 2 * results.plan.timing.election_max);
    const bool locked = !blockage.summary.empty();
    const std::string name = NodeNames(results.plan).name(node);
    if (locked) {
        results.cause->sentence += fmt::format("; {} {}", name, blockage.summary);
    }
    if (!blockage.lines.empty() && (locked || !only_locks)) {
        results.clues.push_back({.label = "in " + name, .lines = std::move(blockage.lines)});
    }
    return locked;
}

/// The blamed node may be a healthy one, so all are searched for a lasting wait for a lock.
std::vector<NodeId> nodes_to_inspect(const Results& results,
                                     const checker::Check& check,
                                     const std::optional<triage::Stoppage>& stoppage) {
    std::vector<NodeId> nodes = stoppage ? stoppage->suspects : std::vector<NodeId>();
    std::vector<NodeId> others = every_node(results.plan);
    others.insert(others.begin(), check.node);
    std::ranges::copy_if(others, std::back_inserter(nodes), [&nodes](NodeId node) {
        return node != 0 && std::ranges::count(nodes, node) == 0;
    });
    nodes.resize(std::min(nodes.size(), suspects_max));
    return nodes;
}

const checker::Check* stated_check(const Results& results) {
    return results.cause ? triage::violated_check(results, results.cause->check) : nullptr;
}

bool is_outage(const checker::Check& check) {
    return check.name == "progress" || check.name == "convergence" ||
           check.name == "availability" || check.name == "unanswered";
}

}  // namespace

void inspect_simulated(Results& results,
                       std::span<const history::Event> events,
                       const triage::NodesSaid& nodes,
                       const lockstep::Transcript& transcript) {
    const checker::Check* check = stated_check(results);
    if (check == nullptr) {
        return;
    }
    Inspector inspector(results, transcript);
    std::vector<checker::QuotedMessage> quotes = check->messages;
    if (check->name == "no-crash" && !checker::is_hang(check->reason)) {
        inspector.add_crash(*check);
    } else if (is_outage(*check)) {
        const auto stoppage = triage::stoppage_of(results, *check, events, nodes);
        const std::vector<NodeId> suspects = nodes_to_inspect(results, *check, stoppage);
        for (const NodeId node : suspects) {
            const Time end = stoppage ? stoppage->to : Time::max();
            // In a loop of requests and responses, the tasks that wait are only idle.
            const bool only_locks =
                node != suspects.front() || (stoppage && stoppage->round.size() == 2);
            if (add_tasks(results, node, inspector.inspect(node, end).tasks, only_locks)) {
                return;
            }
        }
        for (const NodeMessage* message :
             stoppage ? stoppage->round : std::vector<const NodeMessage*>()) {
            quotes.push_back(
                {message->from, message->to, message->sent, message->text ? *message->text : ""});
        }
        if (stoppage && stoppage->round.size() == 2) {
            inspector.add_receiver(*stoppage->round.back());
        }
        if (stoppage) {
            inspector.add_changes(stoppage->state, stoppage->to, true);
            inspector.add_background(*stoppage);
        }
    } else {
        const report::Material material{.events = events, .traces = nodes.records};
        inspector.add_earlier(*check, material);
        inspector.add_changes(*check, material);
        if (const NodeMessage* response = triage::quoted_response(*check, nodes.messages)) {
            inspector.add_receiver(*response);
        }
    }
    Clue senders{.label = "sent by", .lines = {}};
    for (const checker::QuotedMessage& message :
         std::span(quotes).first(std::min(quotes.size(), quotes_max))) {
        inspector.add_sender(message, senders.lines);
    }
    if (!senders.lines.empty()) {
        results.clues.push_back(std::move(senders));
    }
}

void inspect_real(Results& results, const RunRecord& record, const triage::NodesSaid& nodes) {
    const checker::Check* check = stated_check(results);
    if (check != nullptr && check->name == "no-crash") {
        const auto exit = std::ranges::find(record.unplanned_exits, check->node, &NodeExited::node);
        if (exit != record.unplanned_exits.end()) {
            Inspector::add_stack(results, first_stack(exit->last_words));
        }
    } else if (check != nullptr && is_outage(*check)) {
        const NodeId node =
            nodes_to_inspect(
                results, *check, triage::stoppage_of(results, *check, record.events, nodes))
                .front();
        if (const auto dump = record.stacks.find(node); dump != record.stacks.end()) {
            add_tasks(results, node, tasks_in(dump->second), false);
        }
    }
}

}  // namespace squall::harness::experiment
