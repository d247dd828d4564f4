// What every later step asks about a history: which transactions took effect, which writes others
// may see, and in which order the elements of a list were appended. Linear in the history.
#pragma once

#include <cstdint>
#include <vector>

#include "history/transactions.hpp"

namespace squall::checker::transactions {

struct Facts {
    explicit Facts(const history::TransactionHistory& history);

    /// By transaction. Those of unknown outcome did if a read returned what they wrote; else they
    /// may have, and nothing follows from it.
    std::vector<std::uint8_t> took_effect;
    /// By element: its transaction wrote the key again later, so that no other one may read it.
    std::vector<std::uint8_t> intermediate;
    /// By step: the one before it on the same key in the same transaction, or `nothing`.
    std::vector<std::uint32_t> previous;
    /// By step: a write for which the same transaction had read the key from others has that read
    /// here; all others have `nothing`.
    std::vector<std::uint32_t> updated_read;

    // Of lists.

    /// By key: the longest list that was read, which has the order of the elements. Or `nothing`.
    std::vector<history::ListId> order;
    /// By list: how many of its elements the order of its key begins with.
    std::vector<std::uint32_t> agrees;
    /// By element: its place in the order, the first one if it has several. Or `nothing`.
    std::vector<std::uint32_t> places;

    /// Did the read return a beginning of the order of its key?
    [[nodiscard]] bool fits(const history::TransactionStep& read) const {
        return read.what == history::nothing || read.length <= agrees[read.what];
    }

    /// Returns the last element of the list that a read returned, or the value of the register.
    /// `nothing` stands for the initial state.
    [[nodiscard]] static history::ElementId version_of(const history::TransactionHistory& history,
                                                       const history::TransactionStep& read);

    /// Does the step `at` of transaction `id` show what other transactions had done? Every read
    /// does, unless it follows other steps on its key and returns a write of its own transaction.
    [[nodiscard]] bool reads_others(const history::TransactionHistory& history,
                                    history::TransactionId id,
                                    std::uint32_t at) const;

  private:
    /// Of one transaction on one key; or `nothing`.
    struct LastSteps {
        std::uint32_t any = history::nothing;
        std::uint32_t read = history::nothing;  ///< From others.
        std::uint32_t write = history::nothing;
    };

    void see_step(const history::TransactionHistory& history, std::uint32_t step, LastSteps& last);
    void see_steps(const history::TransactionHistory& history);
    void order_lists(const history::TransactionHistory& history);
    void see_effects(const history::TransactionHistory& history);
};

}  // namespace squall::checker::transactions
