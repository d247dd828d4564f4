// What a step of a node tells about it, as far as later steps of others may contradict it, and what
// is wrong when they do. Values only.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/types.hpp"

namespace squall::harness::explore {

enum class FactKind : std::uint8_t {
    voted,           ///< It told `other` that it has its vote in `term`; itself: by campaigning.
    led,             ///< It leads `term`.
    committed,       ///< As leader of `term` it counted `index` as committed; `id`: Electorate.
    learned,         ///< It took over that `index` is committed.
    applied,         ///< It handed out the entry `index`; `id` stands for its content.
    read_begun,      ///< The read `id` began.
    read_confirmed,  ///< The read `id` may be served at `index`.
    read_failed,     ///< The read `id` will not be served.
    restarted
};

/// The voters of a configuration as sets of bits, so that they fit into a fact.
struct Electorate {
    std::uint32_t voters = 0;
    std::uint32_t outgoing = 0;  ///< Joint consensus: both majorities have to agree.

    [[nodiscard]] static Electorate of(const raft::Membership& members) {
        const auto bits = [](const std::vector<raft::NodeId>& nodes) {
            std::uint32_t set = 0;
            for (const raft::NodeId node : nodes) {
                set |= 1U << node;
            }
            return set;
        };
        return {bits(members.voters), bits(members.outgoing)};
    }

    [[nodiscard]] static Electorate unpacked(std::uint64_t bits) {
        return {static_cast<std::uint32_t>(bits), static_cast<std::uint32_t>(bits >> 32U)};
    }

    [[nodiscard]] std::uint64_t packed() const { return std::uint64_t{outgoing} << 32U | voters; }

    [[nodiscard]] bool agrees(std::uint32_t holders) const {
        const auto most = [holders](std::uint32_t set) {
            return set == 0 || 2 * std::popcount(set & holders) > std::popcount(set);
        };
        return most(voters) && most(outgoing);
    }
};

struct Fact {
    FactKind kind{};
    raft::Term term = 0;
    raft::Index index = 0;
    raft::NodeId other = raft::no_node;
    std::uint64_t id = 0;
};

/// A fact of an earlier step that the last one contradicts.
struct Earlier {
    raft::NodeId node = raft::no_node;
    FactKind kind{};
    raft::Term term = 0;    ///< 0: any.
    raft::Index index = 0;  ///< At least; 0: any.
};

struct Violation {
    std::string property;  ///< As the checks over traces call it.
    raft::NodeId node = raft::no_node;
    raft::Term term = 0;
    raft::Index index = 0;  ///< 0: it is about no entry.
    std::string sentence;
    std::optional<Earlier> earlier;
};

}  // namespace squall::harness::explore
