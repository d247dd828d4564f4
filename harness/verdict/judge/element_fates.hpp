// Accounts for every element that clients added, as Jepsen's set-full checker does. An element is
// the unique value of a write to a write-once key, a set or a list. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "history/operation.hpp"

namespace squall::harness {

struct ElementFate {
    std::string key;
    history::Value value;
    history::Time present{};   ///< It was last known to exist: acknowledged, or read.
    history::Time noticed{};   ///< The read that shows the anomaly completed.
    history::NodeId node = 0;  ///< It served that read.
    /// Index of the event that says that the write failed; `never` if it did not.
    std::uint64_t failure = history::never;
};

struct ElementFates {
    std::uint64_t acknowledged = 0;
    std::uint64_t verified = 0;   ///< Acknowledged, and present in all nodes' last final reads.
    std::uint64_t undecided = 0;  ///< Acknowledged, but the final reads prove nothing.
    std::vector<history::Time> verified_at;  ///< When each verified write was acknowledged.
    std::vector<ElementFate> lost;
    std::vector<ElementFate> stale;  ///< Absent from a read, but not known to be lost.
    std::vector<ElementFate> duplicated;
    std::vector<ElementFate> unexpected;  ///< Never written, or by a write that failed.
    /// By node: elements that it lacks at the end although others have them.
    std::map<history::NodeId, std::vector<ElementFate>> missing;
    /// The same by local reads, which may lag until the end of the patience.
    std::map<history::NodeId, std::vector<ElementFate>> missing_locally;
    /// By node: the invocation of the newest write that it had before the patience ended.
    std::map<history::NodeId, history::Time> newest_locally;
};

struct ElementRules {
    bool reads_may_lag = false;    ///< The consistency model allows stale reads.
    history::Duration patience{};  ///< Reads that may lag must catch up within this time.
};

/// Adds the elements of a history to `fates`. Understands write, add, append, read, local-read and
/// transactions of one step, and ignores other operations.
void account_for_elements(std::span<const history::Operation> operations,
                          const ElementRules& rules,
                          ElementFates& fates);

}  // namespace squall::harness
