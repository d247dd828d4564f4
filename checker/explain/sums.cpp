#include "checker/explain/sums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "checker/explain/abridged.hpp"

namespace squall::checker {

using history::Operation;
using history::Outcome;

namespace {

/// How much the adds can have changed between two moments.
struct CounterChange {
    std::int64_t least = 0;
    std::int64_t most = 0;

    void add(std::int64_t amount, bool certain) {
        least += certain || amount < 0 ? amount : 0;
        most += certain || amount > 0 ? amount : 0;
    }
};

/// Null is 0.
std::optional<std::int64_t> sum_read(const Operation& read) {
    const std::int64_t* sum = read.result.as_int();
    return sum != nullptr          ? std::optional(*sum)
           : read.result.is_null() ? std::optional<std::int64_t>(0)
                                   : std::nullopt;
}

/// Of the adds that can have taken effect before `bad`, and after `since`.
CounterChange change_before(std::span<const Operation* const> core,
                            const Operation& bad,
                            const Operation* since) {
    CounterChange change;
    for (const Operation* add : core) {
        const auto* amount = add->argument.as_int();
        if (add->function == "add" && amount != nullptr && add->invoked < bad.completed &&
            (since == nullptr || !precedes(*add, *since))) {
            change.add(*amount,
                       add->outcome == Outcome::ok && precedes(*add, bad) &&
                           (since == nullptr || precedes(*since, *add)));
        }
    }
    return change;
}

/// Each read costs a pass over the core, so only the last few are compared.
std::vector<const Operation*> last_reads_before(std::span<const Operation* const> core,
                                                const Operation& bad) {
    constexpr std::size_t reads_max = 64;
    std::vector<const Operation*> reads;
    for (std::size_t i = core.size(); i-- > 0;) {
        const Operation* other = core[i];
        if (reads.size() < reads_max && other->function == "read" &&
            other->outcome == Outcome::ok && !other->any_result && precedes(*other, bad)) {
            reads.insert(reads.begin(), other);
        }
    }
    return reads;
}

}  // namespace

Told explain_counter(std::span<const Operation* const> core, const Operation& bad) {
    const std::optional<std::int64_t> read = sum_read(bad);
    if (!read) {
        return {};
    }
    const std::string returned = did(bad, "read " + abridged(bad.result));
    const CounterChange all = change_before(core, bad, nullptr);
    if (*read > all.most) {
        return {
            fmt::format(
                "{}, but all adds that had begun by then come to {} at most", returned, all.most),
            Anomaly::unwritten_value};
    }
    if (*read < all.least) {
        return {fmt::format("{}, but the adds that had completed before it began come to {}",
                            returned,
                            all.least),
                Anomaly::stale_read};
    }
    for (const Operation* other : last_reads_before(core, bad)) {
        const std::optional<std::int64_t> before = sum_read(*other);
        if (!before) {
            continue;
        }
        const CounterChange since = change_before(core, bad, other);
        const std::string seen = did(*other, fmt::format("had read {}", *before));
        if (*read < *before + since.least) {
            return {fmt::format("{} after {}{}",
                                returned,
                                seen,
                                since.least == 0
                                    ? ""
                                    : fmt::format(", to which {} had been added", since.least)),
                    Anomaly::stale_read};
        }
        if (*read > *before + since.most) {
            return {fmt::format("{} after {}, to which {} at most can have been added",
                                returned,
                                seen,
                                since.most),
                    Anomaly::unwritten_value};
        }
    }
    return {};
}

}  // namespace squall::checker
