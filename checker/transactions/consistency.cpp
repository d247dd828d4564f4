#include "checker/transactions/consistency.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

namespace squall::checker::transactions {

namespace {

using enum Consistency;

struct ModelEntry {
    Consistency model;
    std::string_view name;
    std::vector<Consistency> implies;  ///< Directly.
};

const std::array<ModelEntry, consistency_models>& entries() {
    static const std::array<ModelEntry, consistency_models> table{{
        {read_uncommitted, "read-uncommitted", {}},
        {strong_session_read_uncommitted, "strong-session-read-uncommitted", {read_uncommitted}},
        {strong_read_uncommitted, "strong-read-uncommitted", {strong_session_read_uncommitted}},
        {read_committed, "read-committed", {read_uncommitted}},
        {strong_session_read_committed,
         "strong-session-read-committed",
         {read_committed, strong_session_read_uncommitted}},
        {strong_read_committed,
         "strong-read-committed",
         {strong_session_read_committed, strong_read_uncommitted}},
        {monotonic_atomic_view, "monotonic-atomic-view", {read_committed}},
        {read_atomic, "read-atomic", {monotonic_atomic_view}},
        {update_atomic, "update-atomic", {read_atomic}},
        {cursor_stability, "cursor-stability", {read_committed}},
        {consistent_view, "consistent-view", {cursor_stability, read_atomic}},
        {repeatable_read, "repeatable-read", {cursor_stability, read_atomic}},
        {snapshot_isolation, "snapshot-isolation", {consistent_view, update_atomic}},
        {strong_session_snapshot_isolation,
         "strong-session-snapshot-isolation",
         {snapshot_isolation, strong_session_read_committed}},
        {strong_snapshot_isolation,
         "strong-snapshot-isolation",
         {strong_session_snapshot_isolation, strong_read_committed}},
        {serializable, "serializable", {snapshot_isolation, repeatable_read}},
        {strong_session_serializable,
         "strong-session-serializable",
         {serializable, strong_session_snapshot_isolation}},
        {strict_serializable,
         "strict-serializable",
         {strong_session_serializable, strong_snapshot_isolation}},
    }};
    return table;
}

/// Fractured reads are searched for only if the requested model needs it.
bool is_always_examined(Consistency model) {
    return model != monotonic_atomic_view && model != read_atomic && model != update_atomic;
}

constexpr std::array<std::pair<std::string_view, Consistency>, 14> synonyms{{
    {"strong-serializable", strict_serializable},
    {"conflict-serializable", serializable},
    {"PL-1", read_uncommitted},
    {"strong-session-PL-1", strong_session_read_uncommitted},
    {"strong-PL-1", strong_read_uncommitted},
    {"PL-2", read_committed},
    {"strong-session-PL-2", strong_session_read_committed},
    {"strong-PL-2", strong_read_committed},
    {"PL-CS", cursor_stability},
    {"PL-2+", consistent_view},
    {"PL-2.99", repeatable_read},
    {"PL-SI", snapshot_isolation},
    {"PL-3", serializable},
    {"PL-SS", strict_serializable},
}};

std::optional<Consistency> model_named(std::string_view name) {
    name.remove_prefix(std::min(name.find_first_not_of(' '), name.size()));
    for (const auto& [synonym, model] : synonyms) {
        if (synonym == name) {
            return model;
        }
    }
    const auto& table = entries();
    const auto* const found = std::ranges::find(table, name, &ModelEntry::name);
    return found == table.end() ? std::nullopt : std::optional{found->model};
}

}  // namespace

std::string_view name_of(Consistency model) {
    return entries()[static_cast<std::size_t>(model)].name;
}

std::optional<Consistency> find_consistency(std::string_view name) {
    std::vector<Consistency> listed;
    for (std::size_t begin = 0; begin <= name.size();) {
        const std::size_t end = std::min(name.find(',', begin), name.size());
        const std::optional<Consistency> model = model_named(name.substr(begin, end - begin));
        if (!model) {
            return std::nullopt;
        }
        listed.push_back(*model);
        begin = end + 1;
    }
    std::vector<Consistency> candidates = listed;
    // Without predicate reads, repeatable read excludes the same histories as serializability.
    if (std::ranges::find(listed, repeatable_read) != listed.end()) {
        candidates.push_back(serializable);
    }
    const auto strongest = std::ranges::find_if(candidates, [&](Consistency candidate) {
        return candidate != update_atomic && std::ranges::all_of(listed, [&](Consistency model) {
                   return implied_by(candidate).has(model);
               });
    });
    return strongest == candidates.end() ? std::nullopt : std::optional{*strongest};
}

std::string_view usual_name(std::string_view name) {
    const std::optional<Consistency> model = find_consistency(name);
    return model ? name_of(*model) : name;
}

std::vector<std::string_view> consistency_names() {
    std::vector<std::string_view> names;
    for (const ModelEntry& entry : std::views::reverse(entries())) {
        if (entry.model != update_atomic) {
            names.push_back(entry.name);
        }
    }
    return names;
}

const ConsistencySet& implied_by(Consistency model) {
    static const std::array<ConsistencySet, consistency_models> closed = [] {
        std::array<ConsistencySet, consistency_models> sets;
        for (const ModelEntry& entry : entries()) {
            ConsistencySet& set = sets[static_cast<std::size_t>(entry.model)];
            set.add(entry.model);
            for (const Consistency weaker : entry.implies) {
                set.add(sets[static_cast<std::size_t>(weaker)]);
            }
        }
        return sets;
    }();
    return closed[static_cast<std::size_t>(model)];
}

ConsistencySet fallen_with(std::span<const Consistency> models) {
    ConsistencySet fallen;
    for (const ModelEntry& entry : entries()) {
        if (std::ranges::any_of(
                models, [&](Consistency model) { return implied_by(entry.model).has(model); })) {
            fallen.add(entry.model);
        }
    }
    return fallen;
}

std::vector<Consistency> weakest(const ConsistencySet& fallen) {
    std::vector<Consistency> found;
    for (const ModelEntry& entry : entries()) {
        const bool implied = std::ranges::any_of(
            found, [&](Consistency weaker) { return implied_by(entry.model).has(weaker); });
        if (fallen.has(entry.model) && !implied) {
            found.push_back(entry.model);
        }
    }
    return found;
}

std::vector<Consistency> strongest_beside(const ConsistencySet& fallen) {
    std::vector<Consistency> found;
    for (const ModelEntry& entry : std::views::reverse(entries())) {
        const bool implied = std::ranges::any_of(
            found, [&](Consistency stronger) { return implied_by(stronger).has(entry.model); });
        if (!fallen.has(entry.model) && !implied && is_always_examined(entry.model)) {
            found.push_back(entry.model);
        }
    }
    return found;
}

}  // namespace squall::checker::transactions
