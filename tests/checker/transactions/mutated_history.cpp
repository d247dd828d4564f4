// One small change to a history. No value comes to be written twice.
#include <algorithm>
#include <cstddef>
#include <utility>

#include "history/random.hpp"
#include "tests/checker/transactions/small_history.hpp"

namespace squall::checker::transactions::testing {

namespace {

class Mutator {
  public:
    Mutator(SmallHistory& history, std::uint64_t seed)
        : history_(history), chance_(seed, "mutation") {
        for (SmallTransaction& transaction : history.transactions) {
            for (SmallStep& step : transaction.steps) {
                if (!step.write && transaction.outcome == history::Outcome::ok) {
                    reads_.push_back(&step);
                }
            }
        }
    }

    bool mutate() {
        const std::size_t level = below(8);
        if (level == 0) {
            history_.transactions.erase(any_of(history_.transactions));
            return true;
        }
        if (level < 3) {
            return change_steps(any_of(history_.transactions)->steps);
        }
        if (reads_.empty()) {
            return false;
        }
        SmallStep& read = **any_of(reads_);
        const SmallStep before = read;
        if (level == 3) {
            SmallStep& other = **any_of(reads_);
            std::swap(read.value, other.value);
            std::swap(read.result, other.result);
        } else if (is_list()) {
            change_list(read.result);
        } else {
            read.value = static_cast<int>(below(values_max + 1));
        }
        return is_list() ? read.result != before.result : read.value != before.value;
    }

  private:
    static constexpr std::size_t values_max = 4;

    [[nodiscard]] bool is_list() const {
        return history_.kind == history::TransactionKind::list_append;
    }

    std::size_t below(std::size_t bound) { return chance_.below(bound, 0, next_++); }

    template <typename Item>
    typename std::vector<Item>::iterator any_of(std::vector<Item>& items) {
        return items.begin() + static_cast<std::ptrdiff_t>(below(items.size()));
    }

    bool change_steps(std::vector<SmallStep>& steps) {
        const auto one = any_of(steps);
        const auto other = any_of(steps);
        // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the list changes below.
        const SmallStep copy = *one;
        switch (below(3)) {
            case 0:
                steps.erase(one);
                return true;
            case 1:
                std::iter_swap(one, other);
                return one != other;
            default:
                if (!copy.write) {
                    steps.insert(other + 1, copy);
                }
                return !copy.write;
        }
    }

    void change_list(std::vector<int>& list) {
        const int value = 1 + static_cast<int>(below(values_max));
        if (list.empty()) {
            list.push_back(value);
            return;
        }
        const auto one = any_of(list);
        const auto other = any_of(list);
        const int copy = *one;
        switch (below(5)) {
            case 0:
                list.erase(one);
                break;
            case 1:
                list.insert(other, copy);
                break;
            case 2:
                std::iter_swap(one, other);
                break;
            case 3:
                *one = value;
                break;
            default:
                list.push_back(value);
        }
    }

    SmallHistory& history_;
    history::Stream chance_;
    std::uint64_t next_ = 0;
    std::vector<SmallStep*> reads_;
};

}  // namespace

bool mutate(SmallHistory& history, std::uint64_t seed) {
    return Mutator(history, seed).mutate();
}

}  // namespace squall::checker::transactions::testing
