#include "harness/testing/machine_checks.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "harness/run/attempts.hpp"
#include "harness/testing/replay.hpp"
#include "history/operation.hpp"

namespace squall::testing {
namespace {

using checker::Check;
using history::Operation;

class MachineChecks {
  public:
    MachineChecks(const StateMachineTest& test,
                  const ObservedReplicas& replicas,
                  std::span<const history::Event> events)
        : test_(test),
          observations_(replicas.observations()),
          operations_(history::pair(events).operations),
          calls_(replicas.order()),
          reference_(replay(test.machine, calls_)) {}

    [[nodiscard]] std::vector<Check> run() const {
        std::vector<Check> checks;
        const auto holds = [&](const char* name, const std::optional<Violation>& violation) {
            checks.push_back(check_of(name, violation));
            return !violation;
        };
        if (holds("state-machine", reference_.violation) && holds("replicas", deviant_replica())) {
            holds("linearizable", wrong_response());
        }
        return checks;
    }

  private:
    /// A run numbers its operations from 1 as it invokes them.
    [[nodiscard]] const Operation& operation_of(const Call& call) const {
        return operations_.at(call.op - 1);
    }

    [[nodiscard]] std::optional<Violation> deviant_replica() const {
        std::vector<std::size_t> calls_through{0};  // By the number of commands.
        for (std::size_t i = 0; i < calls_.size(); ++i) {
            if (calls_[i].command) {
                calls_through.push_back(i + 1);
            }
        }
        for (const Observation& seen : observations_) {
            const std::size_t calls = calls_through.at(seen.commands);
            if (seen.kind == Observation::Kind::failure) {
                return Violation{
                    calls, fmt::format("The state machine fails on n{}: {}", seen.node, seen.text)};
            }
            const bool response = seen.kind == Observation::Kind::response;
            const std::string& expected =
                response ? reference_.responses[calls - 1] : reference_.snapshots[calls];
            if (seen.text != expected) {
                return Violation{
                    calls,
                    fmt::format(
                        R"(Replicas differ: the {} {} is "{}" on n{}, but "{}" on a sequential instance)",
                        response ? "response to" : "snapshot after",
                        calls == 0 ? "the start" : calls_[calls - 1].text,
                        seen.text,
                        seen.node,
                        expected)};
            }
        }
        return std::nullopt;
    }

    [[nodiscard]] std::optional<Violation> wrong_response() const {
        std::uint64_t latest_start = 0;
        std::set<const Operation*> executed;
        for (std::size_t i = 0; i < calls_.size(); ++i) {
            const Operation& operation = operation_of(calls_[i]);
            const bool ok = operation.outcome == history::Outcome::ok;
            if (!ok && !calls_[i].command) {
                continue;
            }
            if (!executed.insert(&operation).second || operation.completed < latest_start ||
                operation.outcome == history::Outcome::fail) {
                return Violation{i + 1,
                                 calls_[i].text +
                                     " took effect twice, too late, or although it "
                                     "failed; this is a bug in Squall's Raft"};
            }
            latest_start = std::max(latest_start, operation.invoked);
            if (ok && operation.result != harness::from_wire(reference_.responses[i])) {
                return Violation{
                    i + 1,
                    fmt::format(
                        R"(Not linearizable: a client received {} for {}, but a sequential instance returns "{}")",
                        to_text(operation.result),
                        calls_[i].text,
                        reference_.responses[i])};
            }
        }
        for (const Operation& operation : operations_) {
            const bool added = operation.function == "read" && operation.key == command_key;
            if (operation.outcome == history::Outcome::ok && !added &&
                !executed.contains(&operation)) {
                return Violation{
                    calls_.size(),
                    "An acknowledged operation was lost; this is a bug in Squall's Raft"};
            }
        }
        return test_.model ? compare_with_model(test_, calls_, reference_) : std::nullopt;
    }

    [[nodiscard]] Check check_of(const char* name,
                                 const std::optional<Violation>& violation) const {
        constexpr std::size_t listed_max = 12;
        Check check{.name = name, .detector = "state-machine"};
        if (!violation) {
            return check;
        }
        check.verdict = checker::Verdict::invalid;
        check.reason = violation->reason;
        const std::size_t first = violation->calls - std::min(violation->calls, listed_max);
        if (first > 0) {
            check.details.push_back(fmt::format("... {} earlier calls", first));
        }
        for (std::size_t i = first; i < std::min(violation->calls, calls_.size()); ++i) {
            const bool returned = i < reference_.responses.size();
            check.details.push_back(calls_[i].text +
                                    (returned ? " -> \"" + reference_.responses[i] + "\"" : ""));
            const Operation& operation = operation_of(calls_[i]);
            check.evidence.push_back(operation.invoked);
            if (operation.completed != history::never) {
                check.evidence.push_back(operation.completed);
            }
        }
        std::ranges::sort(check.evidence);
        return check;
    }

    const StateMachineTest& test_;
    const std::vector<Observation>& observations_;
    std::vector<Operation> operations_;
    std::vector<Call> calls_;
    Replay reference_;
};

}  // namespace

std::vector<Check> machine_checks(const StateMachineTest& test,
                                  const ObservedReplicas& replicas,
                                  std::span<const history::Event> events) {
    return MachineChecks(test, replicas, events).run();
}

}  // namespace squall::testing
