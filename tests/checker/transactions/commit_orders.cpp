// The oracle for the models below snapshot isolation. It tries every order in which transactions
// may have committed, and tests the model's definition on the versions that the order creates.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <tuple>
#include <utility>

#include "tests/checker/transactions/small_history.hpp"

namespace squall::checker::transactions::testing {

namespace {

using history::Outcome;
using Values = std::vector<int>;

/// A read of a committed transaction.
struct PlacedRead {
    std::size_t reader = 0;
    std::size_t step = 0;
    int key = 0;
    Values result;  ///< A register is a list of at most one.
    // Where the transaction writes the same key.
    bool after_own_write = false;
    bool before_own_write = false;
};

bool begins_with(const Values& list, const Values& beginning) {
    return beginning.size() <= list.size() &&
           std::equal(beginning.begin(), beginning.end(), list.begin());
}

class CommitOrders {
  public:
    CommitOrders(const SmallHistory& history, Consistency model)
        : all_(history.transactions),
          list_(history.kind == history::TransactionKind::list_append),
          model_(model) {
        for (std::size_t id = 0; id < all_.size(); ++id) {
            for (std::size_t at = 0; all_[id].outcome == Outcome::ok && at < all_[id].steps.size();
                 ++at) {
                add_read(id, at);
            }
        }
    }

    std::optional<bool> holds() {
        if (!std::ranges::all_of(reads_, [&](const PlacedRead& read) { return is_sane(read); }) ||
            (is_atomic() && !are_internally_consistent()) ||
            (model_ == Consistency::cursor_stability && loses_an_update())) {
            return false;
        }
        if (can_finish()) {
            return true;
        }
        return is_uncommitted() && reads_disagree() ? std::nullopt : std::optional(false);
    }

  private:
    /// In place of a position in the order: the initial state, and a version that does not exist.
    static constexpr int initial = -1;
    static constexpr int nowhere = -2;

    [[nodiscard]] bool is_uncommitted() const { return name_of(model_).ends_with("uncommitted"); }

    [[nodiscard]] bool is_atomic() const {
        return model_ == Consistency::read_atomic || model_ == Consistency::consistent_view;
    }

    /// Returns what the transaction wrote to the key before step `end`.
    [[nodiscard]] Values written(std::size_t id, int key, std::size_t end = SIZE_MAX) const {
        Values values;
        for (std::size_t at = 0; at < std::min(end, all_[id].steps.size()); ++at) {
            const SmallStep& step = all_[id].steps[at];
            if (step.write && step.key == key) {
                values.push_back(step.value);
            }
        }
        return values;
    }

    void add_read(std::size_t id, std::size_t at) {
        const SmallStep& step = all_[id].steps[at];
        if (step.write) {
            return;
        }
        const std::size_t earlier = written(id, step.key, at).size();
        const Values value = step.value == 0 ? Values{} : Values{step.value};
        reads_.push_back({id,
                          at,
                          step.key,
                          list_ ? step.result : value,
                          earlier > 0,
                          written(id, step.key).size() > earlier});
    }

    [[nodiscard]] const SmallTransaction* writer_of(int key, int value) const {
        for (std::size_t id = 0; id < all_.size(); ++id) {
            if (std::ranges::count(written(id, key), value) > 0) {
                return &all_[id];
            }
        }
        return nullptr;
    }

    [[nodiscard]] bool is_sane(const PlacedRead& read) const {
        return std::ranges::all_of(read.result, [&](int value) {
            return writer_of(read.key, value) != nullptr &&
                   std::ranges::count(read.result, value) == 1;
        });
    }

    [[nodiscard]] bool reads_disagree() const {
        return std::ranges::any_of(reads_, [&](const PlacedRead& a) {
            return std::ranges::any_of(reads_, [&](const PlacedRead& b) {
                return a.key == b.key && !begins_with(a.result, b.result) &&
                       !begins_with(b.result, a.result);
            });
        });
    }

    [[nodiscard]] bool loses_an_update() const {
        const auto updates = [](const PlacedRead& read) {
            return read.before_own_write && !read.after_own_write;
        };
        return std::ranges::any_of(reads_, [&](const PlacedRead& a) {
            return updates(a) && std::ranges::any_of(reads_, [&](const PlacedRead& b) {
                       return updates(b) && a.reader != b.reader && a.key == b.key &&
                              a.result == b.result;
                   });
        });
    }

    /// Every read shows the own writes before it, on top of one state of the key.
    [[nodiscard]] bool are_internally_consistent() const {
        std::set<std::tuple<std::size_t, int, Values>> states;
        std::set<std::pair<std::size_t, int>> keys;
        for (const PlacedRead& read : reads_) {
            Values own = written(read.reader, read.key, read.step);
            if (!list_ && !own.empty()) {
                if (read.result != Values{own.back()}) {
                    return false;
                }
                continue;
            }
            Values state = read.result;
            for (; !own.empty(); own.pop_back(), state.pop_back()) {
                if (state.empty() || state.back() != own.back()) {
                    return false;
                }
            }
            states.emplace(read.reader, read.key, state);
            keys.emplace(read.reader, read.key);
        }
        return states.size() == keys.size();
    }

    // ---- one order

    [[nodiscard]] int position_of(std::size_t id) const {
        return static_cast<int>(std::ranges::find(order_, id) - order_.begin());
    }

    /// Returns the position of the transaction whose version the read returned.
    [[nodiscard]] int source_of(const PlacedRead& read) const {
        Values state;
        for (int position = 0; !read.result.empty() && position <= position_of(read.reader);
             ++position) {
            const std::size_t id = order_[static_cast<std::size_t>(position)];
            const Values values = written(id, read.key, id == read.reader ? read.step : SIZE_MAX);
            for (const int value : values) {
                state.resize(list_ ? state.size() : 0);
                state.push_back(value);
                if (state == read.result && (id == read.reader || value == values.back())) {
                    return position;
                }
            }
        }
        return read.result.empty() ? initial : nowhere;
    }

    /// Dirty reads show the appends of committed transactions in their order, among others.
    [[nodiscard]] bool is_in_order(const PlacedRead& read) const {
        Values seen = read.result;
        std::erase_if(
            seen, [&](int value) { return writer_of(read.key, value)->outcome != Outcome::ok; });
        Values appended;
        for (const std::size_t id : order_) {
            const Values values = written(id, read.key);
            appended.insert(appended.end(), values.begin(), values.end());
        }
        return !list_ || begins_with(appended, seen);
    }

    [[nodiscard]] bool writes(int position, int key) const {
        return position >= 0 && !written(order_[static_cast<std::size_t>(position)], key).empty();
    }

    /// Returns the positions of the transactions whose writes the read must not miss.
    [[nodiscard]] std::set<int> seen_by(const PlacedRead& read) const {
        std::set<int> seen;
        for (const PlacedRead& other : reads_) {
            if (other.reader == read.reader && (is_atomic() || other.step < read.step)) {
                seen.insert(source_of(other));
            }
        }
        if (model_ == Consistency::consistent_view) {
            seen = {position_of(read.reader)};
            for (int position = *seen.begin(); position >= 0; --position) {
                if (seen.contains(position)) {
                    add_dependencies(position, seen);
                }
            }
        }
        seen.erase(position_of(read.reader));
        return seen;
    }

    void add_dependencies(int position, std::set<int>& seen) const {
        const std::size_t id = order_[static_cast<std::size_t>(position)];
        for (const PlacedRead& read : reads_) {
            if (read.reader == id) {
                seen.insert(source_of(read));
            }
        }
        for (const SmallStep& step : all_[id].steps) {
            for (int earlier = 0; step.write && earlier < position; ++earlier) {
                if (writes(earlier, step.key)) {
                    seen.insert(earlier);
                }
            }
        }
    }

    [[nodiscard]] bool is_explained(const PlacedRead& read) const {
        if (is_uncommitted()) {
            return is_in_order(read);
        }
        const int source = source_of(read);
        if (source == nowhere || (!is_atomic() && model_ != Consistency::monotonic_atomic_view)) {
            return source != nowhere;
        }
        return std::ranges::none_of(
            seen_by(read), [&](int seen) { return seen > source && writes(seen, read.key); });
    }

    // ---- every order

    [[nodiscard]] bool is_placed(std::size_t id) const {
        return std::ranges::count(order_, id) > 0;
    }

    [[nodiscard]] bool may_be_next(std::size_t id) const {
        const bool clients = name_of(model_).starts_with("strong-session");
        const bool time = !clients && name_of(model_).starts_with("strong");
        for (std::size_t other = 0; other < all_.size(); ++other) {
            if (all_[other].outcome == Outcome::ok && all_[other].completed < all_[id].invoked &&
                (time || (clients && all_[other].client == all_[id].client)) && !is_placed(other)) {
                return false;
            }
        }
        return !is_placed(id) && (all_[id].outcome == Outcome::ok ||
                                  (all_[id].outcome == Outcome::info && !is_uncommitted()));
    }

    /// A transaction reads only from earlier ones, so its reads are tested when it is placed. Dirty
    /// reads are tested at the end.
    bool can_finish() {
        bool complete = true;
        for (std::size_t id = 0; id < all_.size(); ++id) {
            complete = complete && (all_[id].outcome != Outcome::ok || is_placed(id));
        }
        if (complete) {
            return std::ranges::all_of(reads_,
                                       [&](const PlacedRead& read) { return is_explained(read); });
        }
        for (std::size_t id = 0; id < all_.size(); ++id) {
            if (!may_be_next(id)) {
                continue;
            }
            order_.push_back(id);
            const bool fits =
                is_uncommitted() || std::ranges::all_of(reads_, [&](const PlacedRead& read) {
                    return read.reader != id || is_explained(read);
                });
            if (fits && can_finish()) {
                return true;
            }
            order_.pop_back();
        }
        return false;
    }

    const std::vector<SmallTransaction>& all_;
    const bool list_;
    const Consistency model_;
    std::vector<PlacedRead> reads_;
    std::vector<std::size_t> order_;
};

}  // namespace

std::optional<bool> holds_by_definition(const SmallHistory& history, Consistency model) {
    // Without predicates, repeatable read is serializability.
    if (model == Consistency::repeatable_read || name_of(model).ends_with("serializable") ||
        name_of(model).ends_with("snapshot-isolation")) {
        return some_order_explains(history, model);
    }
    return CommitOrders(history, model).holds();
}

}  // namespace squall::checker::transactions::testing
