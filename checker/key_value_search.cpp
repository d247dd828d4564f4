// Three rules keep the search small. None of them loses a linearization:
//   * A read that may come next and matches the state comes next, because it changes nothing.
//   * A mutation with an unknown outcome takes effect only just before an operation that needs it.
//     It has no deadline, so any linearization can postpone it until its first observer, or drop
//     it. The mutations of such a batch count as independent, which can only accept more histories.
//   * A value that an operation has yet to read is not replaced, unless it can be written again.
#include "checker/key_value_search.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include "history/assert.hpp"
#include "history/random.hpp"

namespace squall::checker::key_value {
namespace {

using history::never;
using history::Outcome;
using history::Value;

using KeyIndex = std::uint32_t;
using ItemIndex = std::uint32_t;
/// Numbers the pairs of key and value. The absence of a key has the key's own index.
using VersionIndex = std::uint32_t;

constexpr std::size_t memo_entries_max = 4'000'000;

struct Version {
    KeyIndex key = 0;
    const Value* value = nullptr;
    std::vector<const Access*> uncertain{};  ///< Its writers with unknown outcomes, by invocation.
    std::uint32_t used = 0;                  ///< How many of those have taken effect.
    std::int64_t writers = 0;                ///< Those that remain, with any outcome.
    std::int64_t readers = 0;                ///< Those that remain.
};

struct Action {
    bool reads = false;
    KeyIndex first = 0;  ///< A read covers the keys from here to `end`, exclusively.
    KeyIndex end = 0;
    std::vector<VersionIndex> versions{};  ///< Those that it finds, or the one that it writes.
    bool needs_value = false;
};

struct Item {
    const Access* access = nullptr;
    std::uint64_t invoked = 0;
    std::uint64_t completed = never;
    std::pair<std::uint64_t, bool> rank{};  ///< The position, and whether it may only read there.
    bool placed = false;
    bool only_reads = true;
    std::vector<Action> actions{};
};

/// A doubly linked list of items, from which they are removed and restored in reverse order.
class Chain {
  public:
    Chain() = default;

    Chain(std::size_t items, const std::vector<ItemIndex>& order)
        : end_(static_cast<ItemIndex>(items)), next_(items + 1, end_), previous_(items + 1, end_) {
        for (const ItemIndex item : order) {
            previous_[item] = previous_[end_];
            restore(item);
        }
    }

    [[nodiscard]] ItemIndex front() const { return next_[end_]; }

    [[nodiscard]] ItemIndex end() const { return end_; }

    [[nodiscard]] ItemIndex after(ItemIndex item) const { return next_[item]; }

    void remove(ItemIndex item) {
        next_[previous_[item]] = next_[item];
        previous_[next_[item]] = previous_[item];
    }

    void restore(ItemIndex item) { next_[previous_[item]] = previous_[next_[item]] = item; }

  private:
    ItemIndex end_ = 0;
    std::vector<ItemIndex> next_;
    std::vector<ItemIndex> previous_;
};

/// Identifies a configuration by 128 bits, so that collisions are negligible.
struct Fingerprint {
    std::uint64_t low = 0;
    std::uint64_t high = 0;

    void toggle(std::uint64_t kind, std::uint64_t index, std::uint64_t count = 0) {
        const std::uint64_t fact = history::mix(kind << 62U | count << 32U | index);
        low ^= fact;
        high ^= history::mix(fact + 1);
    }

    friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
};

struct FingerprintHash {
    std::size_t operator()(const Fingerprint& fingerprint) const { return fingerprint.low; }
};

class OrderSearch {
  public:
    OrderSearch(const Group& group, Order order, std::int64_t& steps)
        : keys_(keys_of(group)), order_(order), steps_(steps), by_value_(keys_.size()) {
        for (KeyIndex key = 0; key < keys_.size(); ++key) {
            versions_.push_back({.key = key});
            state_.push_back({key, nullptr});
        }
        uncertain_by_key_.resize(keys_.size());
        for (const Access* access : group) {
            add(*access);
        }
        link_items();
    }

    Found run() {
        while (steps_ > 0 && memo_.size() < memo_entries_max) {
            take_matching_reads();
            if (taken_ == items_.size()) {
                return {};
            }
            note_depth();
            if (candidates_.size() == 1 || memo_.insert(fingerprint_).second) {
                frames_.push_back({trail_.size(), 0});
            }
            if (!take_next_candidate()) {
                return {guessed_ ? Verdict::unknown : Verdict::invalid, obstacle_};
            }
        }
        return {Verdict::unknown, obstacle_};
    }

  private:
    struct Cell {
        VersionIndex version = 0;
        const Access* writer = nullptr;
    };

    /// One entry of the undo log.
    struct Change {
        enum class Kind : std::uint8_t { item = 1, use, cell };
        Kind kind = Kind::item;
        std::uint32_t index = 0;  ///< Of the item, the version or the key.
        Cell before{};
    };

    struct Frame {
        std::size_t trail = 0;
        std::size_t next_candidate = 0;
    };

    struct ValueHash {
        std::size_t operator()(const Value* value) const { return value->hash(); }
    };

    struct ValueEqual {
        bool operator()(const Value* a, const Value* b) const { return *a == *b; }
    };

    [[nodiscard]] KeyIndex index_of(std::string_view key) const {
        return static_cast<KeyIndex>(std::ranges::lower_bound(keys_, key) - keys_.begin());
    }

    VersionIndex version_of(std::string_view name, const Value* value) {
        const KeyIndex key = index_of(name);
        SQUALL_ASSERT(key < keys_.size() && keys_[key] == name);
        if (value == nullptr) {
            return key;
        }
        const auto [entry, added] =
            by_value_[key].try_emplace(value, static_cast<VersionIndex>(versions_.size()));
        if (added) {
            versions_.push_back({.key = key, .value = value});
        }
        return entry->second;
    }

    void add(const Access& access) {
        const history::Operation& operation = *access.operation;
        if (operation.outcome == Outcome::info) {
            for (const Step& step : access.steps) {
                add_uncertain(version_of(step.key, step.written), access);
            }
        }
        if (operation.outcome != Outcome::ok || (access.historical && order_ == Order::real_time)) {
            return;
        }
        Item item{.access = &access,
                  .invoked = access.historical ? 0 : operation.invoked,
                  .completed = access.historical ? never : operation.completed,
                  .placed = order_ == Order::positions && access.position.has_value()};
        // A delete that does not report its effect may share the position of another mutation.
        bool mutates = false;
        for (const Step& step : access.steps) {
            item.actions.push_back(action_of(step));
            item.only_reads = item.only_reads && step.kind == Step::Kind::read;
            mutates = mutates || step.kind == Step::Kind::write || step.existed;
        }
        if (item.placed) {
            item.rank = {access.position.value_or(0), !mutates};
        }
        count_uses(item, 1);
        items_.push_back(std::move(item));
    }

    void add_uncertain(VersionIndex index, const Access& access) {
        Version& version = versions_[index];
        if (version.uncertain.empty() && version.value != nullptr) {
            uncertain_by_key_[version.key].push_back(index);
        }
        version.uncertain.push_back(&access);
        ++version.writers;
    }

    Action action_of(const Step& step) {
        Action action{.reads = step.kind == Step::Kind::read,
                      .first = index_of(step.key),
                      .end = index_of(step.end),
                      .needs_value = step.existed};
        if (!action.reads) {
            action.versions.push_back(version_of(step.key, step.written));
        }
        for (const auto& [key, value] : step.found) {
            action.versions.push_back(version_of(key, value));
        }
        return action;
    }

    void count_uses(const Item& item, int change) {
        for (const Action& action : item.actions) {
            for (const VersionIndex version : action.versions) {
                (action.reads ? versions_[version].readers : versions_[version].writers) += change;
            }
        }
    }

    void link_items() {
        std::vector<ItemIndex> all;
        std::vector<ItemIndex> placed;
        std::vector<ItemIndex> unplaced;
        for (ItemIndex index = 0; index < items_.size(); ++index) {
            all.push_back(index);
            (items_[index].placed ? placed : unplaced).push_back(index);
        }
        std::ranges::sort(all, {}, [this](ItemIndex i) { return items_[i].completed; });
        std::ranges::sort(placed, {}, [this](ItemIndex i) {
            return std::tuple(items_[i].rank, items_[i].invoked, i);
        });
        by_completion_ = Chain(items_.size(), all);
        placed_ = Chain(items_.size(), placed);
        unplaced_ = Chain(items_.size(), unplaced);
    }

    /// Finds the items that no remaining one has to precede.
    void collect_candidates() {
        candidates_.clear();
        horizon_ = taken_ == items_.size() ? never : items_[by_completion_.front()].completed;
        for (const Chain* chain : {&placed_, &unplaced_}) {
            const ItemIndex first = chain->front();
            for (ItemIndex index = first;
                 index != chain->end() && items_[index].invoked < horizon_ &&
                 items_[index].rank == items_[first].rank;
                 index = chain->after(index)) {
                candidates_.push_back(index);
            }
        }
        steps_ -= static_cast<std::int64_t>(candidates_.size()) + 1;
    }

    void take_matching_reads() {
        for (std::size_t before = items_.size() + 1; before != taken_;) {
            before = taken_;
            collect_candidates();
            for (const ItemIndex index : candidates_) {
                const Item& item = items_[index];
                if (item.only_reads && std::ranges::all_of(item.actions, [this](const auto& read) {
                        return differences(read).empty();
                    })) {
                    remove_item(index);
                }
            }
        }
    }

    /// Backtracks until a frame has another candidate that fits. Returns false if none has.
    bool take_next_candidate() {
        for (; !frames_.empty(); frames_.pop_back()) {
            Frame& frame = frames_.back();
            undo_to(frame.trail);
            collect_candidates();
            // Most histories are linearizable in nearly the order of their responses.
            std::ranges::sort(
                candidates_, {}, [this](ItemIndex i) { return std::pair(items_[i].completed, i); });
            while (frame.next_candidate < candidates_.size()) {
                if (take(candidates_[frame.next_candidate++])) {
                    return true;
                }
                undo_to(frame.trail);
            }
        }
        return false;
    }

    bool take(ItemIndex index) {
        remove_item(index);
        const Access* access = items_[index].access;
        // With positions, the read itself is the better obstacle to report. A later step of a
        // batch may write the value again.
        prunes_ = order_ == Order::real_time && items_[index].actions.size() == 1;
        for (const Action& action : items_[index].actions) {
            if (action.reads) {
                const std::vector<VersionIndex>& wanted = differences(action);
                const auto missing = std::ranges::find_if_not(
                    wanted, [this](VersionIndex version) { return use_uncertain(version); });
                if (missing != wanted.end()) {
                    return contradicts(access, versions_[*missing].key);
                }
            } else if ((action.needs_value && !provide_value(action.first)) ||
                       !set(action.versions.front(), access)) {
                return contradicts(access, action.first);
            }
        }
        return true;
    }

    /// Returns the versions that the read needs and the state lacks. Valid until the next call.
    const std::vector<VersionIndex>& differences(const Action& read) {
        differences_.clear();
        auto found = read.versions.begin();
        for (auto key = present_.lower_bound(read.first); key != present_.end() && *key < read.end;
             ++key) {
            --steps_;
            while (found != read.versions.end() && versions_[*found].key < *key) {
                ++found;
            }
            if (found == read.versions.end() || versions_[*found].key != *key) {
                differences_.push_back(*key);
            }
        }
        for (const VersionIndex version : read.versions) {
            if (state_[versions_[version].key].version != version) {
                differences_.push_back(version);
            }
        }
        return differences_;
    }

    [[nodiscard]] bool can_use(const Version& version) const {
        return version.used < version.uncertain.size() &&
               version.uncertain[version.used]->operation->invoked < horizon_;
    }

    /// The earliest unused writer serves as well as any other, because none has a deadline.
    bool use_uncertain(VersionIndex index) {
        Version& version = versions_[index];
        if (!can_use(version)) {
            return false;
        }
        const Access* writer = version.uncertain[version.used];
        fingerprint_.toggle(2, index, version.used++);
        --version.writers;
        trail_.push_back({Change::Kind::use, index});
        return set(index, writer);
    }

    /// Gives an absent key a value that is about to be deleted. A value without readers is best.
    bool provide_value(KeyIndex key) {
        if (state_[key].version != key) {
            return true;
        }
        std::vector<VersionIndex> repeated;
        for (const VersionIndex index : uncertain_by_key_[key]) {
            --steps_;
            const Version& version = versions_[index];
            if (can_use(version) && version.readers == 0) {
                return use_uncertain(index);
            }
            if (can_use(version) && version.writers > 1) {
                repeated.push_back(index);
            }
        }
        guessed_ = guessed_ || repeated.size() > 1;
        return !repeated.empty() && use_uncertain(repeated.front());
    }

    bool set(VersionIndex version, const Access* writer) {
        const KeyIndex key = versions_[version].key;
        const Cell before = state_[key];
        const Version& replaced = versions_[before.version];
        if (prunes_ && before.version != version && replaced.readers > 0 && replaced.writers == 0) {
            return false;
        }
        trail_.push_back({Change::Kind::cell, key, before});
        store(key, {version, writer});
        return true;
    }

    void store(KeyIndex key, const Cell& cell) {
        fingerprint_.toggle(3, state_[key].version);
        fingerprint_.toggle(3, cell.version);
        state_[key] = cell;
        if (cell.version == key) {
            present_.erase(key);
        } else {
            present_.insert(key);
        }
    }

    void remove_item(ItemIndex index) {
        (items_[index].placed ? placed_ : unplaced_).remove(index);
        by_completion_.remove(index);
        count_uses(items_[index], -1);
        fingerprint_.toggle(1, index);
        trail_.push_back({Change::Kind::item, index});
        ++taken_;
    }

    void undo_to(std::size_t size) {
        for (; trail_.size() > size; trail_.pop_back()) {
            const auto& [kind, index, before] = trail_.back();
            if (kind == Change::Kind::cell) {
                store(index, before);
            } else if (kind == Change::Kind::use) {
                fingerprint_.toggle(2, index, --versions_[index].used);
                ++versions_[index].writers;
            } else {
                by_completion_.restore(index);
                (items_[index].placed ? placed_ : unplaced_).restore(index);
                count_uses(items_[index], 1);
                fingerprint_.toggle(1, index);
                --taken_;
            }
        }
    }

    void note_depth() {
        if (obstacle_.due != nullptr && taken_ <= deepest_) {
            return;
        }
        deepest_ = taken_;
        obstacle_ = {.due = items_[by_completion_.front()].access};
        if (candidates_.empty()) {
            SQUALL_ASSERT(placed_.front() != placed_.end());
            obstacle_.blocked = items_[placed_.front()].access;
            obstacle_.too_early = true;
        }
    }

    /// Records the first contradiction at the greatest depth. Returns false.
    bool contradicts(const Access* access, KeyIndex key) {
        if (taken_ == deepest_ + 1 && obstacle_.blocked == nullptr) {
            obstacle_.blocked = access;
            obstacle_.key = keys_[key];
            obstacle_.held = versions_[state_[key].version].value;
            obstacle_.writer = state_[key].writer;
        }
        return false;
    }

    const std::vector<std::string_view> keys_;
    const Order order_;
    std::int64_t& steps_;
    std::vector<std::unordered_map<const Value*, VersionIndex, ValueHash, ValueEqual>> by_value_;
    std::vector<Version> versions_;
    std::vector<std::vector<VersionIndex>> uncertain_by_key_;
    std::vector<Item> items_;

    Chain by_completion_;
    Chain placed_;    ///< By rank, then by invocation.
    Chain unplaced_;  ///< By invocation.
    std::vector<Cell> state_;
    std::set<KeyIndex> present_;
    std::size_t taken_ = 0;
    Fingerprint fingerprint_;
    std::vector<Change> trail_;

    std::vector<Frame> frames_;
    std::unordered_set<Fingerprint, FingerprintHash> memo_;
    std::vector<ItemIndex> candidates_;
    std::vector<VersionIndex> differences_;
    std::uint64_t horizon_ = never;  ///< The earliest completion among the remaining items.
    bool guessed_ = false;           ///< A choice was not explored, so a failure proves nothing.
    bool prunes_ = false;
    std::size_t deepest_ = 0;
    Obstacle obstacle_;
};

}  // namespace

Found search_order(const Group& group, Order order, std::int64_t& steps) {
    return OrderSearch(group, order, steps).run();
}

}  // namespace squall::checker::key_value
