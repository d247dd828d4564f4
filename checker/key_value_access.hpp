// The operations of a key-value history in one form, and their division into independent groups.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "history/operation.hpp"

namespace squall::checker::key_value {

/// One read or mutation within an operation. It refers to the operation's values.
struct Step {
    enum class Kind : std::uint8_t { read, write, remove };

    Kind kind = Kind::read;
    std::string_view key;  ///< A read covers the keys from here up to, but excluding, `end`.
    std::string end;
    /// The keys that a read found, ascending. It found all others absent.
    std::vector<std::pair<std::string_view, const history::Value*>> found{};
    const history::Value* written = nullptr;
    bool existed = false;  ///< A delete reported that it removed a value.
};

/// An operation whose steps take effect at one moment. Unless it succeeded, it has only mutations.
struct Access {
    const history::Operation* operation = nullptr;
    std::vector<Step> steps{};
    std::optional<std::uint64_t> position{};
    /// It reads the state at `position`, which may lie in the past.
    bool historical = false;
};

/// Thrown by `decode`.
struct BadOperation {
    std::string problem;
    bool by_system = false;  ///< The response is impossible, rather than the history malformed.
};

/// The operation must outlive the result.
[[nodiscard]] Access decode(const history::Operation& operation);

using Group = std::vector<const Access*>;

/// Returns groups that share no key, which can be checked separately because linearizability is
/// local. Groups and their elements keep the order of `accesses`.
[[nodiscard]] std::vector<Group> independent_groups(std::span<const Access> accesses);

/// Returns the keys that the group writes, deletes or finds, ascending.
[[nodiscard]] std::vector<std::string_view> keys_of(const Group& group);

}  // namespace squall::checker::key_value
