#include "checker/key_value.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "checker/explain/abridged.hpp"
#include "checker/explain/explain.hpp"
#include "checker/key_value_search.hpp"
#include "checker/linearizability.hpp"
#include "history/assert.hpp"

namespace squall::checker::key_value {
namespace {

using history::Operation;
using history::Outcome;

/// All groups share the first amount. Each also has its own, so a hard one cannot starve the rest.
constexpr std::int64_t shared_steps = 50'000'000;
constexpr std::int64_t steps_per_operation = 200;
/// Bounds keys times operations for the checks of single keys.
constexpr std::size_t projected_max = 20'000'000;
constexpr std::size_t listed_max = 12;

void cite(const Operation& operation, Check& check) {
    if (std::ranges::count(check.evidence, operation.invoked) > 0) {
        return;
    }
    check.details.push_back(fmt::format(
        "{}{}{}", operation.key, operation.key.empty() ? "" : ": ", line_of(operation)));
    check.evidence.push_back(operation.invoked);
    if (operation.completed != history::never) {
        check.evidence.push_back(operation.completed);
    }
    std::ranges::sort(check.evidence);
}

void violate(Anomaly anomaly, std::string reason, Check& check) {
    check.verdict = Verdict::invalid;
    check.anomaly = anomaly;
    check.reason = std::move(reason);
}

/// Returns the effect of the access on one key as an operation of a register, if it has one.
std::optional<Operation> on_key(const Access& access, std::string_view key) {
    const Step* chosen = nullptr;
    for (const Step& step : access.steps) {
        if (step.key <= key && key < step.end &&
            (chosen == nullptr || step.kind != Step::Kind::read)) {
            chosen = &step;
        }
    }
    if (chosen == nullptr || access.historical) {
        return std::nullopt;
    }
    const Operation& whole = *access.operation;
    Operation part{.invoked = whole.invoked,
                   .completed = whole.completed,
                   .client = whole.client,
                   .node = whole.node,
                   .function = "read",
                   .key = std::string(key),
                   .outcome = whole.outcome};
    if (chosen->kind == Step::Kind::write) {
        part.function = "write";
        part.argument = *chosen->written;
    } else if (chosen->kind == Step::Kind::remove) {
        part.function = "delete";
        part.applied =
            chosen->existed && access.steps.size() == 1 ? std::optional(true) : std::nullopt;
    }
    for (const auto& [name, value] : chosen->found) {
        if (name == key) {
            part.result = *value;
        }
    }
    return part;
}

/// Returns whether `on_key` would omit a mutation that may have taken effect.
bool has_alternatives(const Access& access, std::string_view key) {
    return access.operation->outcome != Outcome::ok &&
           std::ranges::count(access.steps, key, &Step::key) > 1;
}

/// Checks each key alone, beginning with `suspect`. Returns the earliest violation, or *valid* if
/// every key was shown to be linearizable.
Check check_single_keys(const Group& group, std::string_view suspect) {
    std::vector<std::string_view> keys = keys_of(group);
    std::ranges::stable_partition(keys, [suspect](std::string_view key) { return key == suspect; });
    const std::size_t affordable = std::min(keys.size(), 1 + projected_max / group.size());
    Check worst{.verdict = affordable < keys.size() ? Verdict::unknown : Verdict::valid};
    keys.resize(affordable);
    for (const std::string_view key : keys) {
        std::vector<Operation> parts;
        bool complete = true;
        for (const Access* access : group) {
            complete = complete && !has_alternatives(*access, key);
            if (std::optional<Operation> part = on_key(*access, key)) {
                parts.push_back(std::move(*part));
            }
        }
        Check check{.verdict = Verdict::unknown};
        if (complete) {
            check = linearizability_check(
                parts, *find_model("register"), {.steps = shared_steps / (keys.size() + 4)});
        }
        const bool earlier = check.verdict == worst.verdict && !check.evidence.empty() &&
                             !worst.evidence.empty() &&
                             check.evidence.back() < worst.evidence.back();
        if (check.verdict > worst.verdict || earlier) {
            worst = std::move(check);
        }
    }
    return worst;
}

bool mutates(const Access& access) {
    return std::ranges::any_of(access.steps,
                               [](const Step& step) { return step.kind != Step::Kind::read; });
}

bool overlap(const Operation& a, const Operation& b) {
    return !history::precedes(a, b) && !history::precedes(b, a);
}

class Checker {
  public:
    /// Returns false once the history is known not to be linearizable.
    bool check_group(const Group& group) {
        const bool placed = std::ranges::any_of(
            group, [](const Access* access) { return access->position.has_value(); });
        Found claimed{.verdict = Verdict::unknown};
        if (placed) {
            has_positions_ = true;
            claimed = search(group, Order::positions);
            record_claims(group, claimed);
        }
        if (claimed.verdict != Verdict::valid) {
            record_order(group, search(group, Order::real_time), claimed.obstacle.key);
        }
        return linearizable_.verdict != Verdict::invalid;
    }

    void reject(const Operation& operation, const BadOperation& bad) {
        const std::string reason = name_of(operation) + " " + abridged_text(bad.problem);
        if (bad.by_system) {
            violate(Anomaly::unexplained, reason, linearizable_);
        } else {
            linearizable_.verdict = Verdict::unknown;
            linearizable_.reason = reason;
        }
        cite(operation, linearizable_);
    }

    std::vector<Check> take(bool idle) {
        linearizable_.idle = idle && linearizable_.verdict == Verdict::valid;
        std::vector checks{std::move(linearizable_)};
        if (has_positions_) {
            checks.push_back(std::move(claimed_));
        }
        return checks;
    }

  private:
    Found search(const Group& group, Order order) {
        std::int64_t steps =
            spare_steps_ / 2 + steps_per_operation * static_cast<std::int64_t>(group.size());
        const std::int64_t reserve = spare_steps_ - spare_steps_ / 2;
        const Found found = search_order(group, order, steps);
        spare_steps_ = std::min(spare_steps_, reserve + std::max<std::int64_t>(steps, 0));
        return found;
    }

    static void give_up(const Group& group, Check& check) {
        if (check.verdict == Verdict::valid) {
            check.verdict = Verdict::unknown;
            check.reason = fmt::format(
                "the search could not decide the {} operations that share keys with {}; use fewer "
                "clients, unique values, or responses with positions",
                group.size(),
                name_of(*group.front()->operation));
        }
    }

    void record_claims(const Group& group, const Found& found) {
        if (found.verdict == Verdict::unknown) {
            give_up(group, claimed_);
        }
        if (found.verdict != Verdict::invalid || claimed_.verdict == Verdict::invalid) {
            return;
        }
        const auto& [due, blocked, too_early, key, held, writer] = found.obstacle;
        const Access& wrong = blocked == nullptr ? *due : *blocked;
        const std::string name = name_of(*wrong.operation);
        if (too_early) {
            violate(Anomaly::place_against_time,
                    fmt::format("{} has position {}, after {} had completed at position {}",
                                name,
                                wrong.position.value_or(0),
                                name_of(*due->operation),
                                due->position.value_or(0)),
                    claimed_);
        } else if (blocked != nullptr && wrong.position) {
            violate(Anomaly::result_against_place,
                    fmt::format("the result of {} does not match its position {}, where key {} {}",
                                name,
                                *wrong.position,
                                abridged_text(std::string(key)),
                                held == nullptr ? "is absent" : "is " + abridged(*held)),
                    claimed_);
        } else {
            violate(Anomaly::result_against_place,
                    "no order that follows the reported positions explains " + name,
                    claimed_);
        }
        if (const Access* other = too_early ? due : writer) {
            cite(*other->operation, claimed_);
        }
        cite(*wrong.operation, claimed_);
    }

    void record_order(const Group& group, const Found& found, std::string_view suspect) {
        if (found.verdict == Verdict::valid) {
            return;
        }
        Check alone = check_single_keys(group, suspect.empty() ? found.obstacle.key : suspect);
        if (alone.verdict == Verdict::invalid) {
            alone.detector = linearizable_.detector;
            alone.details.emplace_back("a range appears here as a read of this key alone");
            linearizable_ = std::move(alone);
        } else if (found.verdict == Verdict::unknown) {
            give_up(group, linearizable_);
        } else {
            SQUALL_ASSERT(found.obstacle.due != nullptr);
            explain_several_keys(group, *found.obstacle.due, alone.verdict == Verdict::valid);
        }
    }

    /// Returns a range near `due` that contradicts the mutations without any other read.
    const Access* impossible_range(const Group& group, const Access& due) {
        std::size_t tried = 0;
        for (const Access* range : group) {
            if (range->operation->function != "range" || range->historical ||
                !overlap(*range->operation, *due.operation) || ++tried > listed_max) {
                continue;
            }
            Group fewer = group;
            std::erase_if(
                fewer, [range](const Access* other) { return other != range && !mutates(*other); });
            if (search(fewer, Order::real_time).verdict == Verdict::invalid) {
                return range;
            }
        }
        return nullptr;
    }

    void explain_several_keys(const Group& group, const Access& due, bool keys_hold) {
        const Access* range = keys_hold ? impossible_range(group, due) : nullptr;
        const Operation& blamed = *(range == nullptr ? due : *range).operation;
        std::string reason = "no order explains the operations up to " + name_of(blamed);
        if (range != nullptr) {
            reason = name_of(blamed) + " returned a state that its keys never had at one moment";
        }
        violate(keys_hold ? Anomaly::non_atomic : Anomaly::unexplained,
                reason + (keys_hold ? ", although each key alone is linearizable" : ""),
                linearizable_);
        cite(blamed, linearizable_);
        for (const Access* other : group) {
            const Operation& operation = *other->operation;
            if (linearizable_.details.size() < listed_max && operation.outcome == Outcome::ok &&
                overlap(operation, blamed) && (range == nullptr || mutates(*other))) {
                cite(operation, linearizable_);
            }
        }
    }

    Check linearizable_{.name = "linearizable", .detector = "key-value"};
    Check claimed_{.name = "claimed-order", .detector = "key-value"};
    bool has_positions_ = false;
    std::int64_t spare_steps_ = shared_steps;
};

}  // namespace
}  // namespace squall::checker::key_value

namespace squall::checker {

std::vector<Check> key_value_checks(std::span<const history::Operation> operations) {
    key_value::Checker checker;
    std::vector<key_value::Access> accesses;
    accesses.reserve(operations.size());
    for (const history::Operation& operation : operations) {
        try {
            if (operation.function != "watch") {
                accesses.push_back(key_value::decode(operation));
            }
        } catch (const key_value::BadOperation& bad) {
            checker.reject(operation, bad);
            return checker.take(false);
        }
    }
    std::erase_if(accesses, [](const key_value::Access& access) { return access.steps.empty(); });
    for (const key_value::Group& group : key_value::independent_groups(accesses)) {
        if (!checker.check_group(group)) {
            break;
        }
    }
    return checker.take(std::ranges::none_of(accesses, [](const key_value::Access& access) {
        return access.operation->outcome == history::Outcome::ok &&
               std::ranges::any_of(access.steps, [](const key_value::Step& step) {
                   return step.kind == key_value::Step::Kind::read || step.existed;
               });
    }));
}

}  // namespace squall::checker
