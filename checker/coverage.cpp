#include "checker/coverage.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "history/text_input.hpp"

namespace squall::checker {

namespace {

using history::Event;
using history::EventType;
using history::FaultPhase;
using history::FaultRecord;

struct ClassTally {
    std::uint64_t begun = 0;
    std::uint64_t skipped = 0;
    std::uint64_t bit = 0;
    std::string skip_reason;
    std::map<std::string, std::int64_t> effect;
};

/// That time passed proves nothing, unless a node spent it paused or down.
bool proves_bite(const std::string& effect) {
    return !effect.ends_with("_ms") || effect == "paused_ms" || effect == "down_ms";
}

void tally(const FaultRecord& fault, ClassTally& result) {
    switch (fault.phase) {
        case FaultPhase::begin:
            ++result.begun;
            break;
        case FaultPhase::skipped:
            ++result.skipped;
            result.skip_reason = fault.detail;
            break;
        case FaultPhase::end:
            result.bit += took_effect(fault.effect) ? 1U : 0U;
            for (const auto& [name, amount] : fault.effect) {
                add_effect(result.effect, name, amount);
            }
            break;
    }
}

void add_unobserved_files(const FaultRecord& fault, std::set<std::string>& files) {
    constexpr std::size_t named_max = 5;
    for (const history::FileLoss& loss : fault.lost) {
        if (loss.kind == "unobserved" && files.size() < named_max) {
            files.insert(history::printable(loss.file));
        }
    }
}

std::string summary(const std::string& name, const ClassTally& tally) {
    std::string line = fmt::format(
        "{}: {} injected, {} took effect, {} skipped", name, tally.begun, tally.bit, tally.skipped);
    if (!tally.skip_reason.empty()) {
        line += fmt::format(" ({})", tally.skip_reason);
    }
    for (const auto& [effect, amount] : tally.effect) {
        line += fmt::format("; {} {}", effect, amount);
    }
    return line;
}

/// Operations that the system answered, not counting the final phase.
std::uint64_t answered_operations(std::span<const Event> events) {
    std::map<history::ClientId, bool> final_phase;
    std::uint64_t count = 0;
    for (const Event& event : events) {
        if (event.type == EventType::invoke) {
            final_phase[event.client] = event.final_read;
        } else if (tells_of_state(event)) {
            count += final_phase[event.client] ? 0U : 1U;
        }
    }
    return count;
}

}  // namespace

bool tells_of_state(const Event& completion) {
    constexpr std::array<std::string_view, 3> telling{
        "key-does-not-exist", "key-already-exists", "precondition-failed"};
    return completion.type == EventType::ok ||
           (completion.type == EventType::fail &&
            std::ranges::find(telling, completion.error) != telling.end());
}

bool took_effect(const std::map<std::string, std::int64_t>& effect) {
    // A power loss that reached no data directory was only a kill.
    const bool power = effect.contains("nodes_without_power");
    return std::ranges::any_of(effect, [power](const auto& entry) {
        return entry.second > 0 && proves_bite(entry.first) &&
               !(power && (entry.first == "down_ms" || entry.first == "syncs_interrupted"));
    });
}

void add_effect(std::map<std::string, std::int64_t>& total,
                const std::string& name,
                std::int64_t amount) {
    std::int64_t& so_far = total[name];
    so_far = name.ends_with("_max") ? std::max(so_far, amount) : so_far + amount;
}

Check coverage_check(std::span<const Event> events, const CoverageRequirements& required) {
    std::map<std::string, ClassTally> classes;
    for (const std::string& name : required.fault_classes) {
        classes[name];
    }
    std::set<std::string> unobserved;
    for (const Event& event : events) {
        if (event.fault) {
            tally(*event.fault, classes[event.fault->name]);
            add_unobserved_files(*event.fault, unobserved);
        }
    }
    Check check;
    check.name = "coverage";
    check.detector = "coverage";
    std::vector<std::string> missing;
    for (const std::string& name : required.fault_classes) {
        if (const ClassTally& found = classes[name]; found.bit == 0) {
            missing.push_back(found.begun == 0 ? fmt::format("no {} could be injected", name)
                                               : fmt::format("no {} took effect", name));
        } else if (required.serving && !found.effect.contains(std::string(while_serving))) {
            missing.push_back(fmt::format("no {} hit a cluster that was serving writes", name));
        }
    }
    if (!unobserved.empty()) {
        missing.push_back(
            fmt::format("the preloaded library did not see every write and sync of {}, so power "
                        "loss did not affect that data; run Squall where FUSE is available",
                        fmt::join(unobserved, ", ")));
    }
    const std::uint64_t answered = answered_operations(events);
    if (answered < required.answered_min) {
        missing.push_back(fmt::format(
            "only {} operations succeeded of {} wanted", answered, required.answered_min));
    }
    for (const auto& [name, found] : classes) {
        check.details.push_back(summary(name, found));
    }
    if (!missing.empty()) {
        check.verdict = Verdict::unknown;
        check.reason = fmt::format("{}", fmt::join(missing, "; "));
    }
    return check;
}

}  // namespace squall::checker
