// Makes a TransactionHistory of events as a reader meets them. It refuses what would make verdicts
// wrong: elements that are appended twice, completions of something else than was begun, lists
// beside registers.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "history/open_operations.hpp"
#include "history/transactions.hpp"

namespace squall::history {

class TransactionsBuilder {
  public:
    // What steps are made of. To ask twice changes nothing.
    [[nodiscard]] KeyId key(std::int64_t number);
    [[nodiscard]] KeyId key(std::string_view name);
    [[nodiscard]] ElementId element(KeyId key, std::int64_t number);
    [[nodiscard]] ElementId element(KeyId key, std::string_view text);
    [[nodiscard]] static TransactionStep write(KeyId key, ElementId element);
    /// Of a register, or of nil.
    [[nodiscard]] static TransactionStep read(KeyId key, ElementId element = nothing);
    [[nodiscard]] TransactionStep read_list(KeyId key, std::span<const ElementId> elements);

    [[nodiscard]] std::size_t length(ListId list) const { return history_.lists[list].size(); }

    /// For whoever knows that a read returned the whole list and then these.
    void extend(ListId list, std::span<const ElementId> elements);

    /// All of a file are of one kind. Says what is wrong when they are not.
    [[nodiscard]] std::optional<std::string> is_of(TransactionKind kind);

    /// Both say what is wrong with the event, if anything. `index` grows from call to call. What
    /// reads of the invocation returned does not matter.
    [[nodiscard]] std::optional<std::string> invoke(EventIndex index,
                                                    ClientId client,
                                                    std::span<const TransactionStep> steps);
    /// The steps matter only where the outcome is ok.
    [[nodiscard]] std::optional<std::string> complete(EventIndex index,
                                                      ClientId client,
                                                      Outcome outcome,
                                                      std::span<const TransactionStep> steps,
                                                      const std::optional<LogPosition>& position);

    [[nodiscard]] TransactionHistory take();

  private:
    struct KeyedValue {
        KeyId key = 0;
        std::int64_t value = 0;
        friend bool operator==(const KeyedValue&, const KeyedValue&) = default;
    };

    struct Hash {
        std::size_t operator()(const KeyedValue& value) const {
            constexpr std::uint64_t golden = 0x9E3779B97F4A7C15U;
            return (static_cast<std::uint64_t>(value.value) * golden + value.key) * golden;
        }
    };

    struct Key {
        /// Elements by their value, for small values.
        std::vector<ElementId> small;
        std::size_t elements = 0;
        std::vector<ListId> lists;
    };

    void add_key(KeyId key);
    ElementId add_element(KeyId key, std::int64_t value);

    TransactionHistory history_;
    std::vector<Key> keys_;
    std::vector<KeyId> numbered_keys_;  ///< By their number, for small numbers.
    std::unordered_map<KeyedValue, ElementId, Hash> other_elements_;
    OpenOperations open_;
    std::optional<TransactionKind> kind_;
};

}  // namespace squall::history
