// A history of transactions, each of which reads and writes several keys, in a few dozen bytes a
// transaction. It holds what checkers and explanations need. A list that was read is kept once,
// however often it was read; a read names a list and how much of it was there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "history/compact_history.hpp"

namespace squall::history {

using TransactionId = std::uint32_t;
/// A value under one key. It also names its write, unless a register repeats values: then it
/// names the first one.
using ElementId = std::uint32_t;
using ListId = std::uint32_t;

/// In place of any of these ids: there is none.
inline constexpr std::uint32_t nothing = std::numeric_limits<std::uint32_t>::max();

enum class TransactionKind : std::uint8_t {
    list_append,  ///< Keys hold lists; writes append one element.
    rw_register   ///< Keys hold one value; writes replace it.
};

/// "list-append" or "rw-register".
[[nodiscard]] const char* to_string(TransactionKind kind);

enum class StepKind : std::uint8_t { read, write };

struct TransactionStep {
    KeyId key = 0;
    /// A write: what it wrote. A read of a register: what it returned. A read of a list: the list
    /// that begins with what it returned. `nothing`: a read of nil or of the empty list.
    std::uint32_t what = nothing;
    std::uint32_t length = 0;  ///< A read of a list: how many elements it returned.
    StepKind kind = StepKind::read;
};

struct Element {
    std::int64_t value = 0;  ///< See `TransactionHistory::text_of`.
    /// Both `nothing` where a read returned what no transaction wrote.
    TransactionId writer = nothing;
    std::uint32_t step = nothing;  ///< Its place in `TransactionHistory::steps`.
};

struct TransactionHistory {
    TransactionKind kind = TransactionKind::list_append;
    NameTable keys;
    NameTable texts;  ///< Values that are no integers.
    /// What registers begin with, as text. A read of it is one of `nothing`.
    std::string initial = "nil";
    std::vector<Element> elements;
    /// What transactions that ended with ok read. No list is the beginning of another one of its
    /// key.
    std::vector<std::vector<ElementId>> lists;
    std::vector<KeyId> list_keys;  ///< By list.

    /// By transaction, in order of invocation: the place of its first step. One more at the end.
    std::vector<std::uint32_t> first_steps{0};
    std::vector<TransactionStep> steps;
    std::vector<EventIndex> invoked;
    std::vector<EventIndex> completed;  ///< `never_completed` unless the outcome is definite.
    std::vector<Outcome> outcomes;
    std::vector<ClientId> clients;
    /// Index 0 where the system named none; or empty.
    std::vector<LogPosition> positions;

    [[nodiscard]] std::size_t size() const { return invoked.size(); }

    [[nodiscard]] std::span<const TransactionStep> steps_of(TransactionId id) const {
        return std::span(steps).subspan(first_steps[id], first_steps[id + 1] - first_steps[id]);
    }

    /// `step`: a place in `steps`.
    [[nodiscard]] TransactionId transaction_of(std::uint32_t step) const;

    [[nodiscard]] std::string text_of(ElementId element) const;

    /// An integer or a text.
    [[nodiscard]] Value value_of(ElementId element) const;

    /// Registers begin with this value in place of nil. False, and then nothing has changed, if a
    /// transaction wrote it: reads do not tell the two apart.
    [[nodiscard]] bool begin_with(const Value& value);

    [[nodiscard]] std::size_t bytes() const;
};

/// Values that are no integers are numbers from here on, by their place in `texts`.
inline constexpr std::int64_t first_text_value = std::numeric_limits<std::int64_t>::min();

}  // namespace squall::history
