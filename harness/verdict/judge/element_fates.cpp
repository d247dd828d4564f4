#include "harness/verdict/judge/element_fates.hpp"

#include <algorithm>
#include <set>

namespace squall::harness {
namespace {

using history::Operation;
using history::Outcome;
using history::Value;

struct ElementRead {
    const Operation* operation = nullptr;
    std::vector<Value> elements;  ///< Sorted.

    [[nodiscard]] bool has(const Value& value) const {
        return std::ranges::binary_search(elements, value);
    }
};

struct KeyOperations {
    std::map<Value, const Operation*> writes;
    std::vector<ElementRead> reads;  ///< In order of invocation.
    std::vector<ElementRead> local_reads;
};

const Value::List* only_step(const Value& transaction) {
    const Value::List* steps = transaction.as_list();
    const Value::List* step =
        steps != nullptr && steps->size() == 1 ? steps->front().as_list() : nullptr;
    return step != nullptr && step->size() == 3 && (*step)[1].as_string() != nullptr ? step
                                                                                     : nullptr;
}

ElementRead element_read(const Operation& operation, const Value& result) {
    ElementRead read{&operation, {}};
    if (const Value::List* list = result.as_list()) {
        read.elements = *list;
        std::ranges::sort(read.elements);
    } else if (!result.is_null() && result != Value(0)) {  // An untouched counter reads as 0.
        read.elements.push_back(result);
    }
    return read;
}

std::map<std::string, KeyOperations> grouped_by_key(std::span<const Operation> operations) {
    std::map<std::string, KeyOperations> keys;
    for (const Operation& operation : operations) {
        const std::string& function = operation.function;
        const bool ok = operation.outcome == Outcome::ok;
        if (const Value::List* asked =
                function == "txn" ? only_step(operation.argument) : nullptr) {
            KeyOperations& key = keys[*(*asked)[1].as_string()];
            const Value::List* answered = ok ? only_step(operation.result) : nullptr;
            if (!asked->back().is_null()) {
                key.writes[asked->back()] = &operation;
            } else if (answered != nullptr) {
                key.reads.push_back(element_read(operation, answered->back()));
            }
        } else if (function == "write" || function == "add" || function == "append") {
            keys[operation.key].writes[operation.argument] = &operation;
        } else if (ok && (function == "read" || function == "local-read")) {
            KeyOperations& key = keys[operation.key];
            (function == "read" ? key.reads : key.local_reads)
                .push_back(element_read(operation, operation.result));
        }
    }
    return keys;
}

/// The reads of one element.
struct Sightings {
    const Operation* known = nullptr;  ///< The first to complete that proves that it exists.
    const Operation* last_present = nullptr;
    const Operation* first_absent = nullptr;  ///< Of those invoked after `known`.
    const Operation* absent_since = nullptr;  ///< The first after `last_present`.
    const Operation* last_absent = nullptr;
    bool present_finally = false;                               ///< In any final read.
    std::map<history::NodeId, const ElementRead*> final_reads;  ///< The last of each node.
};

Sightings sightings_of(const Value& value, const Operation& write, const KeyOperations& key) {
    Sightings seen;
    seen.known = write.outcome == Outcome::ok ? &write : nullptr;
    for (const ElementRead& read : key.reads) {
        if (read.has(value) &&
            (seen.known == nullptr || read.operation->completed < seen.known->completed)) {
            seen.known = read.operation;
        }
    }
    for (const ElementRead& read : key.reads) {
        const Operation* operation = read.operation;
        if (read.has(value)) {
            seen.last_present = operation;
            seen.absent_since = nullptr;
            seen.present_finally = seen.present_finally || operation->final_read;
        } else if (seen.known != nullptr && history::precedes(*seen.known, *operation)) {
            seen.first_absent = seen.first_absent == nullptr ? operation : seen.first_absent;
            seen.absent_since = seen.absent_since == nullptr ? operation : seen.absent_since;
            seen.last_absent = operation;
        } else {
            continue;
        }
        if (operation->final_read) {
            seen.final_reads[operation->node] = &read;
        }
    }
    return seen;
}

class Accountant {
  public:
    Accountant(std::span<const Operation> operations,
               const ElementRules& rules,
               ElementFates& fates)
        : rules_(rules), fates_(fates) {
        for (const Operation& operation : operations) {
            if (operation.final_read) {
                final_since_ = std::min(final_since_, operation.invoked_at);
            }
            if (operation.function == "local-read") {
                local_since_ = std::min(local_since_, operation.invoked_at);
            }
        }
    }

    void account(const std::string& name, const KeyOperations& key) {
        std::set<Value> reported;
        for (const auto* reads : {&key.reads, &key.local_reads}) {
            for (const ElementRead& read : *reads) {
                find_foreign(name, key, read, reported);
            }
        }
        for (const auto& [value, write] : key.writes) {
            if (write->outcome == Outcome::fail) {
                continue;
            }
            const Sightings seen = sightings_of(value, *write, key);
            if (seen.known == nullptr) {
                continue;
            }
            const ElementFate element{name, value, seen.known->completed_at};
            const Fate fate = rules_.reads_may_lag ? by_lagging_reads(element, *write, seen)
                                                   : by_current_reads(element, seen);
            const bool everywhere = fate == Fate::absent || by_local_reads(element, *write, key);
            if (write->outcome == Outcome::ok) {
                ++fates_.acknowledged;
                if (fate == Fate::present && everywhere) {
                    ++fates_.verified;
                    fates_.verified_at.push_back(write->completed_at);
                }
                fates_.undecided += fate == Fate::undecided ? 1U : 0U;
            }
        }
    }

  private:
    enum class Fate : std::uint8_t { present, absent, undecided };

    static ElementFate noticed_by(ElementFate element, const Operation& read) {
        element.noticed = read.completed_at;
        element.node = read.node;
        return element;
    }

    /// Finds elements that are duplicated or that no write explains, unless already `reported`.
    void find_foreign(const std::string& name,
                      const KeyOperations& key,
                      const ElementRead& read,
                      std::set<Value>& reported) {
        for (auto value = read.elements.begin(); value != read.elements.end(); ++value) {
            const auto write = key.writes.find(*value);
            const bool unwritten =
                write == key.writes.end() || history::precedes(*read.operation, *write->second);
            const bool failed = !unwritten && write->second->outcome == Outcome::fail;
            const bool twice = value != read.elements.begin() && *(value - 1) == *value;
            if ((unwritten || failed || twice) && reported.insert(*value).second) {
                ElementFate element = noticed_by({name, *value}, *read.operation);
                element.failure = failed ? write->second->completed : history::never;
                (twice ? fates_.duplicated : fates_.unexpected).push_back(element);
            }
        }
    }

    Fate by_current_reads(ElementFate element, const Sightings& seen) {
        std::vector<const Operation*> lacking;
        for (const auto& [node, read] : seen.final_reads) {
            if (!read->has(element.value)) {
                lacking.push_back(read->operation);
            }
        }
        if (!lacking.empty() && lacking.size() < seen.final_reads.size()) {
            for (const Operation* read : lacking) {
                fates_.missing[read->node].push_back(noticed_by(element, *read));
            }
            return Fate::absent;
        }
        if (seen.absent_since != nullptr && !lacking.empty()) {
            if (seen.last_present != nullptr) {
                element.present = std::max(element.present, seen.last_present->invoked_at);
            }
            fates_.lost.push_back(noticed_by(element, *seen.absent_since));
            return Fate::absent;
        }
        if (seen.first_absent != nullptr) {
            fates_.stale.push_back(noticed_by(element, *seen.first_absent));
        }
        return seen.final_reads.empty() ? Fate::undecided : Fate::present;
    }

    Fate by_lagging_reads(const ElementFate& element,
                          const Operation& write,
                          const Sightings& seen) {
        if (seen.present_finally) {
            return Fate::present;
        }
        if (write.outcome != Outcome::ok || seen.final_reads.empty() ||
            seen.last_absent->invoked_at - final_since_ < rules_.patience) {
            return Fate::undecided;
        }
        fates_.lost.push_back(noticed_by(element, *seen.first_absent));
        return Fate::absent;
    }

    /// Returns false if some replica lacks the element.
    bool by_local_reads(const ElementFate& element,
                        const Operation& write,
                        const KeyOperations& key) {
        std::map<history::NodeId, const ElementRead*> last;
        for (const ElementRead& read : key.local_reads) {
            last[read.operation->node] = &read;
            if (read.has(element.value) &&
                read.operation->completed_at - local_since_ < rules_.patience) {
                history::Time& newest = fates_.newest_locally[read.operation->node];
                newest = std::max(newest, write.invoked_at);
            }
        }
        bool everywhere = true;
        for (const auto& [node, read] : last) {
            if (!read->has(element.value) &&
                read->operation->invoked_at - local_since_ >= rules_.patience) {
                fates_.missing_locally[node].push_back(noticed_by(element, *read->operation));
                everywhere = false;
            }
        }
        return everywhere;
    }

    const ElementRules& rules_;
    ElementFates& fates_;
    history::Time final_since_ = history::Time::max();
    history::Time local_since_ = history::Time::max();
};

}  // namespace

void account_for_elements(std::span<const Operation> operations,
                          const ElementRules& rules,
                          ElementFates& fates) {
    Accountant accountant(operations, rules, fates);
    for (const auto& [name, key] : grouped_by_key(operations)) {
        accountant.account(name, key);
    }
}

}  // namespace squall::harness
