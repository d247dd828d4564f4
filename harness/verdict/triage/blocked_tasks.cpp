#include "harness/verdict/triage/blocked_tasks.hpp"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "history/assert.hpp"

namespace squall::harness::triage {
namespace {

std::string innermost_place(const Stack& stack) {
    const auto frame = std::ranges::find_if(stack, is_tested_code);
    return frame == stack.end() ? "a place outside the tested code" : place_of(*frame);
}

std::string innermost_line(const Stack& stack) {
    const std::vector<std::string> lines = stack_lines(stack, 1);
    return lines.empty() ? innermost_place(stack) : lines.front();
}

std::string wait_words(const Task& task) {
    const std::string state = task.awaits_lock     ? " for a lock"
                              : task.state.empty() ? ""
                                                   : fmt::format(" ({})", task.state);
    return task.waited
               ? fmt::format("{}, for {:.1f} s so far,", state, history::to_seconds(*task.waited))
               : state;
}

/// Go runs deferred calls before it reports a panic, so one that blocks hides the panic.
void add_hidden_panic(const Task& task, Blockage& blockage) {
    const auto panic = std::ranges::find(task.stack, "panic", &Frame::function);
    if (panic != task.stack.end()) {
        blockage.lines.push_back("  in a deferred call after a panic at " +
                                 innermost_line(Stack(panic, task.stack.end())));
    }
}

/// Follows the holders of locks from a waiting task. The chain ends in a cycle, at a task that
/// waits for something else, or at one that has ended.
Blockage follow_holders(std::span<const Task> tasks, const Task& first) {
    SQUALL_ASSERT(first.awaits_lock);
    const auto holder_of = [tasks](const Task& waiter) -> const Task* {
        const auto found = std::ranges::find(tasks, waiter.holder, &Task::id);
        return waiter.holder == 0 || found == tasks.end() ? nullptr : &*found;
    };
    std::vector<const Task*> chain{&first};
    const Task* next = holder_of(first);
    for (; next != nullptr && next->awaits_lock && std::ranges::count(chain, next) == 0;
         next = holder_of(*next)) {
        chain.push_back(next);
    }
    Blockage blockage;
    const Task& last = *chain.back();
    const auto add_wait = [&blockage](const Task& waiter) {
        blockage.lines.push_back("a task waits for a lock at " + innermost_line(waiter.stack));
        if (!waiter.locked_at.empty()) {
            blockage.lines.push_back("  which was taken at " + innermost_line(waiter.locked_at));
        }
        add_hidden_panic(waiter, blockage);
    };
    if (next != nullptr && next->awaits_lock) {
        chain.erase(chain.begin(), std::ranges::find(chain, next));
        blockage.summary =
            fmt::format("{} at {}",
                        chain.size() == 1 ? "waits for a lock that the same task holds,"
                                          : "has a cycle of locks",
                        innermost_place(last.stack));
        for (const Task* each : chain) {
            add_wait(*each);
        }
    } else if (next != nullptr) {
        blockage.summary =
            fmt::format("waits at {} while it holds a lock", innermost_place(next->stack));
        blockage.lines.push_back(fmt::format(
            "the holder of a lock waits{} at {}", wait_words(*next), innermost_line(next->stack)));
        add_hidden_panic(*next, blockage);
        add_wait(last);
    } else {
        blockage.summary =
            last.locked_at.empty()
                ? "waits for a lock at " + innermost_place(last.stack)
                : "has not released the lock taken at " + innermost_place(last.locked_at);
        add_wait(last);
    }
    return blockage;
}

}  // namespace

std::vector<std::string> stack_lines(const Stack& stack, std::size_t frames_max) {
    std::vector<std::string> lines;
    for (const Frame& frame : stack) {
        if (lines.size() < frames_max && is_tested_code(frame)) {
            // A closing brace, where a function returns, would tell nothing.
            lines.push_back(place_of(frame) + (frame.source.size() < 2 ? "" : ": " + frame.source));
        }
    }
    return lines;
}

Blockage blockage_of(std::span<const Task> tasks, history::Duration long_wait) {
    constexpr std::size_t places_max = 4;
    const auto waited = [](const Task& task) { return task.waited.value_or(history::Duration{}); };
    const Task* oldest = nullptr;
    std::map<std::string, std::vector<const Task*>> by_place;
    for (const Task& task : tasks) {
        if (task.awaits_lock && waited(task) >= long_wait &&
            (oldest == nullptr || waited(task) > waited(*oldest))) {
            oldest = &task;
        }
        if (std::ranges::any_of(task.stack, is_tested_code)) {
            by_place[innermost_place(task.stack)].push_back(&task);
        }
    }
    if (oldest != nullptr) {
        return follow_holders(tasks, *oldest);
    }
    std::vector<std::pair<const Task*, std::size_t>> places;
    places.reserve(by_place.size());
    for (const auto& [place, group] : by_place) {
        places.emplace_back(
            *std::ranges::max_element(group, {}, [&](const Task* task) { return waited(*task); }),
            group.size());
    }
    // A task that has waited briefly is running. Without times, waits for locks tell most.
    std::erase_if(places, [&](const auto& place) {
        return place.first->waited && waited(*place.first) < long_wait;
    });
    std::ranges::stable_sort(places, std::greater(), [&](const auto& place) {
        const Task& task = *place.first;
        return std::tuple(task.serves, task.awaits_lock, task.state == "chan send", place.second);
    });
    Blockage blockage;
    for (const auto& [task, count] : std::span(places).first(std::min(places.size(), places_max))) {
        // The dump of a real process also has its running threads.
        const bool waits = task->waited || task->awaits_lock ||
                           (!task->state.empty() && !task->state.starts_with("run"));
        const char* noun =
            std::ranges::all_of(by_place[innermost_place(task->stack)], &Task::serves)
                ? "request handler"
                : "task";
        blockage.lines.push_back(
            fmt::format("{}{} at {}",
                        count == 1 ? fmt::format("a {} {}", noun, waits ? "waits" : "is")
                                   : fmt::format("{} {}s {}", count, noun, waits ? "wait" : "are"),
                        wait_words(*task),
                        innermost_line(task->stack)));
    }
    return blockage;
}

}  // namespace squall::harness::triage
