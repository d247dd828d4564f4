#include "checker/transactions/phenomenon.hpp"

#include <array>

namespace squall::checker::transactions {

namespace {

using enum Consistency;

struct Entry {
    std::string_view name;
    std::string_view meaning;
    /// By `OrderLevel`; only cycles have more than one.
    std::array<std::vector<Consistency>, 3> excludes;
};

const Entry& entry_of(Phenomenon phenomenon) {
    static const std::array<Entry, all_phenomena> table{{
        {"G0",
         "transactions overwrite each other in opposite orders",
         {{{read_uncommitted}, {strong_session_read_uncommitted}, {strong_read_uncommitted}}}},
        {"G1c",
         "transactions depend on each other's writes in a circle",
         {{{read_committed}, {strong_session_read_committed}, {strong_read_committed}}}},
        {"G-single-item",
         "a transaction missed a write that had to be visible to it",
         {{{consistent_view, repeatable_read},
           {strong_session_snapshot_isolation},
           {strong_snapshot_isolation}}}},
        {"G-nonadjacent-item",
         "transactions saw writes in different orders",
         {{{snapshot_isolation, repeatable_read},
           {strong_session_snapshot_isolation},
           {strong_snapshot_isolation}}}},
        {"G2-item",
         "transactions missed each other's writes",
         {{{repeatable_read}, {strong_session_serializable}, {strict_serializable}}}},
        {"garbage-read",
         "a read returned a value that no transaction had written",
         {{{read_uncommitted}}}},
        {"duplicate-elements",
         "a read returned an element twice that was appended once",
         {{{read_uncommitted}}}},
        {"G1a", "a read returned a write of a transaction that failed", {{{read_committed}}}},
        {"G1b",
         "a read returned a state from the middle of another transaction",
         {{{read_committed}}}},
        {"dirty-update",
         "a committed write was built on one of a transaction that failed",
         {{{read_committed}}}},
        {"incompatible-order", "two reads disagree on the order of a list", {{{read_committed}}}},
        {"future-read",
         "a transaction read a value that it wrote only later",
         {{{read_committed}}}},
        {"internal",
         "a transaction contradicts its own earlier reads and writes",
         {{{read_atomic}}}},
        {"lost-update",
         "two transactions updated the same version, so that one update was lost",
         {{{cursor_stability, update_atomic}}}},
        {"reordered-appends",
         "the appends of one transaction did not take effect in their order",
         {{{read_uncommitted}}}},
        {"fractured-read",
         "a transaction saw one write of another transaction and missed a second one",
         {{{read_atomic}}}},
        {"no-version-order", "no order of the writes explains what was read", {}},
    }};
    return table[static_cast<std::size_t>(phenomenon)];
}

}  // namespace

std::string name_of(Phenomenon phenomenon, OrderLevel level) {
    constexpr std::array<std::string_view, 3> suffixes{"", "-process", "-realtime"};
    return std::string(entry_of(phenomenon).name) +
           std::string(suffixes[static_cast<std::size_t>(level)]);
}

std::string_view meaning_of(Phenomenon phenomenon) {
    return entry_of(phenomenon).meaning;
}

std::span<const Consistency> excluded_by(Phenomenon phenomenon, OrderLevel level) {
    return entry_of(phenomenon).excludes[static_cast<std::size_t>(level)];
}

bool implies(Phenomenon a, OrderLevel at, Phenomenon b, OrderLevel bt) {
    if (at > bt) {
        return false;
    }
    const bool both_miss_writes = a >= Phenomenon::g_single && a <= b && b <= Phenomenon::g2;
    return a == b || both_miss_writes || (a == Phenomenon::g0 && b == Phenomenon::g1c);
}

}  // namespace squall::checker::transactions
