// The consistency models that histories of transactions are judged by, from read uncommitted to
// strict serializability, and which of them imply which others.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace squall::checker::transactions {

/// Each after all that it implies. A *strong session* model also keeps the order in which each
/// client issued its transactions, a *strong* one the order of those that did not overlap.
enum class Consistency : std::uint8_t {
    read_uncommitted,
    strong_session_read_uncommitted,
    strong_read_uncommitted,
    read_committed,
    strong_session_read_committed,
    strong_read_committed,
    monotonic_atomic_view,
    read_atomic,
    update_atomic,
    cursor_stability,
    consistent_view,
    repeatable_read,
    snapshot_isolation,
    strong_session_snapshot_isolation,
    strong_snapshot_isolation,
    serializable,
    strong_session_serializable,
    strict_serializable
};

inline constexpr std::size_t consistency_models = 18;

/// A set of models.
class ConsistencySet {
  public:
    [[nodiscard]] bool has(Consistency model) const {
        return (bits_ >> static_cast<unsigned>(model) & 1U) != 0;
    }

    void add(Consistency model) { bits_ |= 1U << static_cast<unsigned>(model); }

    void add(const ConsistencySet& others) { bits_ |= others.bits_; }

  private:
    std::uint32_t bits_ = 0;
};

/// "strict-serializable".
[[nodiscard]] std::string_view name_of(Consistency model);

/// Accepts the names of `name_of`, Elle's and Adya's synonyms, and lists with commas. Returns
/// nothing for update atomic, which is not judged, and for a list that is not equivalent to one
/// model.
[[nodiscard]] std::optional<Consistency> find_consistency(std::string_view name);

/// Returns the name of the model that `find_consistency` finds, or else `name` itself.
[[nodiscard]] std::string_view usual_name(std::string_view name);

/// The models that `find_consistency` knows, without synonyms, the strongest first.
[[nodiscard]] std::vector<std::string_view> consistency_names();

/// The model and all that it implies.
[[nodiscard]] const ConsistencySet& implied_by(Consistency model);

/// What falls with these models: they and all that imply one of them.
[[nodiscard]] ConsistencySet fallen_with(std::span<const Consistency> models);

/// The weakest models of a set that `fallen_with` made.
[[nodiscard]] std::vector<Consistency> weakest(const ConsistencySet& fallen);

/// The strongest models that are not in the set, of those that every check examines.
[[nodiscard]] std::vector<Consistency> strongest_beside(const ConsistencySet& fallen);

}  // namespace squall::checker::transactions
