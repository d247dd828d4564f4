#include "checker/key_value_access.hpp"

#include <algorithm>
#include <map>
#include <unordered_set>

#include <fmt/format.h>

#include "history/assert.hpp"

namespace squall::checker::key_value {
namespace {

using history::Value;

/// Keys are UTF-8, in which this byte does not occur.
constexpr const char* after_all_keys = "\xff";

std::string successor_of(std::string_view key) {
    return std::string(key) + '\0';
}

Step step_on(Step::Kind kind, std::string_view key) {
    return {.kind = kind, .key = key, .end = successor_of(key)};
}

/// Returns an optional element of a range's argument, or 0.
std::uint64_t range_option(const Value& argument, std::size_t index) {
    const Value::List* parts = argument.as_list();
    if (parts == nullptr || index >= parts->size()) {
        return 0;
    }
    const std::int64_t* number = (*parts)[index].as_int();
    if (number == nullptr || *number < 0) {
        throw BadOperation{"has a limit or a position that is no whole number"};
    }
    return static_cast<std::uint64_t>(*number);
}

void add_entries(const Value::List& entries, Step& step) {
    for (const Value& entry : entries) {
        const Value::List* pair = entry.as_list();
        if (pair == nullptr || pair->size() != 2 || pair->front().as_string() == nullptr) {
            throw BadOperation{"has a result that is not a list of [KEY, VALUE]"};
        }
        const std::string_view key = *pair->front().as_string();
        if (key < step.key || key >= step.end) {
            throw BadOperation{fmt::format("returned key {}, which is outside it", key), true};
        }
        if (pair->back().is_null()) {
            throw BadOperation{fmt::format("returned key {} without a value", key), true};
        }
        step.found.emplace_back(key, &pair->back());
    }
    const auto key_of = [](const auto& entry) { return entry.first; };
    std::ranges::sort(step.found, {}, key_of);
    if (const auto twice = std::ranges::adjacent_find(step.found, {}, key_of);
        twice != step.found.end()) {
        throw BadOperation{fmt::format("returned key {} twice", twice->first), true};
    }
}

Step range_step(std::string_view key, const Value& argument, const Value& result) {
    const Value::List* parts = argument.as_list();
    const Value& end = parts == nullptr || parts->empty() ? argument : parts->front();
    if (!end.is_null() && end.as_string() == nullptr) {
        throw BadOperation{"has an argument other than END or [END, LIMIT, POSITION]"};
    }
    Step step{.key = key, .end = end.is_null() ? after_all_keys : *end.as_string()};
    if (const Value::List* entries = result.as_list()) {
        add_entries(*entries, step);
    } else if (!result.is_null()) {
        throw BadOperation{"has a result that is not a list of [KEY, VALUE]"};
    }
    // A response that has reached its limit says nothing about later keys.
    if (const std::uint64_t limit = range_option(argument, 1);
        limit > 0 && step.found.size() >= limit) {
        if (step.found.size() > limit) {
            throw BadOperation{"returned more keys than its limit", true};
        }
        step.end = successor_of(step.found.back().first);
    }
    return step;
}

/// `result` is null if it is unknown. For a delete, `existed` takes its place.
void add_step(std::string_view function,
              std::string_view key,
              const Value& argument,
              const Value* result,
              std::optional<bool> existed,
              Access& access) {
    if (function == "write") {
        if (argument.is_null()) {
            throw BadOperation{"writes no value"};
        }
        access.steps.push_back(step_on(Step::Kind::write, key));
        access.steps.back().written = &argument;
    } else if (function == "delete") {
        // A delete that found nothing has only read the key.
        access.steps.push_back(
            step_on(existed == false ? Step::Kind::read : Step::Kind::remove, key));
        access.steps.back().existed = existed == true;
    } else if (function != "read" && function != "range") {
        throw BadOperation{"is none of read, write, delete, range and batch"};
    } else if (result != nullptr && function == "range") {
        if (Step step = range_step(key, argument, *result); step.key < step.end) {
            access.steps.push_back(std::move(step));
        }
    } else if (result != nullptr) {
        access.steps.push_back(step_on(Step::Kind::read, key));
        if (!result->is_null()) {
            access.steps.back().found.emplace_back(key, result);
        }
    }
}

void add_batch(const Value& steps, bool completed, Access& access) {
    if (steps.as_list() == nullptr) {
        throw BadOperation{"has no list of steps"};
    }
    for (const Value& step : *steps.as_list()) {
        const Value::List* parts = step.as_list();
        if (parts == nullptr || parts->size() != 4 || (*parts)[0].as_string() == nullptr ||
            (*parts)[1].as_string() == nullptr) {
            throw BadOperation{"has a step other than [FUNCTION, KEY, ARGUMENT, RESULT]"};
        }
        const std::int64_t* count = completed ? parts->back().as_int() : nullptr;
        add_step(*(*parts)[0].as_string(),
                 *(*parts)[1].as_string(),
                 (*parts)[2],
                 completed ? &parts->back() : nullptr,
                 count == nullptr ? std::nullopt : std::optional(*count > 0),
                 access);
    }
}

/// Returns the smallest interval of keys that contains all steps.
std::pair<std::string_view, std::string_view> extent_of(const Access& access) {
    SQUALL_ASSERT(!access.steps.empty());
    std::string_view first = access.steps.front().key;
    std::string_view end = access.steps.front().end;
    for (const Step& step : access.steps) {
        first = std::min(first, step.key);
        end = std::max<std::string_view>(end, step.end);
    }
    return {first, end};
}

}  // namespace

Access decode(const history::Operation& operation) {
    Access access{.operation = &operation};
    const bool ok = operation.outcome == history::Outcome::ok;
    const bool completed = ok && !operation.any_result;
    if (operation.function == "batch") {
        add_batch(completed ? operation.result : operation.argument, completed, access);
    } else {
        add_step(operation.function,
                 operation.key,
                 operation.argument,
                 completed ? &operation.result : nullptr,
                 ok ? operation.applied : std::nullopt,
                 access);
    }
    if (ok && operation.position) {
        access.position = operation.position->index;
    }
    if (operation.function == "range" && range_option(operation.argument, 2) > 0) {
        access.position = range_option(operation.argument, 2);
        access.historical = true;
    }
    return access;
}

std::vector<Group> independent_groups(std::span<const Access> accesses) {
    struct Extent {
        std::string_view end;
        std::size_t part = 0;
    };

    std::map<std::string_view, Extent> by_first;
    std::vector<const Extent*> extents;
    extents.reserve(accesses.size());
    for (const Access& access : accesses) {
        const auto [first, end] = extent_of(access);
        Extent& extent = by_first[first];
        extent.end = std::max(extent.end, end);
        extents.push_back(&extent);
    }
    std::size_t parts = 0;
    std::string_view reach;
    for (auto& [first, extent] : by_first) {
        parts += parts == 0 || first >= reach ? 1U : 0U;
        extent.part = parts - 1;
        reach = std::max(reach, extent.end);
    }
    std::vector<Group> groups(parts);
    for (std::size_t i = 0; i < accesses.size(); ++i) {
        groups[extents[i]->part].push_back(&accesses[i]);
    }
    std::ranges::sort(groups, {}, [](const Group& group) { return group.front(); });
    return groups;
}

std::vector<std::string_view> keys_of(const Group& group) {
    std::unordered_set<std::string_view> distinct;
    for (const Access* access : group) {
        for (const Step& step : access->steps) {
            if (step.kind != Step::Kind::read) {
                distinct.insert(step.key);
            }
            for (const auto& [key, value] : step.found) {
                distinct.insert(key);
            }
        }
    }
    std::vector<std::string_view> keys(distinct.begin(), distinct.end());
    std::ranges::sort(keys);
    return keys;
}

}  // namespace squall::checker::key_value
