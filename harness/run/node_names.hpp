// What the nodes of a cluster are called. Everywhere else a node is a number from 1, since 0 means
// nobody; what a user reads or writes has its name. Mostly node 3 is "n3". Maelstrom's users know
// their nodes as n0, n1, n2: there the last number stands for n0, so that all other names and
// numbers agree, and no node is called n3.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "history/event.hpp"

namespace squall::harness {

struct Plan;

class NodeNames {
  public:
    /// n1 to n`nodes`; with `from_zero` n0 to the one before. Implicit: the number of nodes is all
    /// that the names of most clusters depend on.
    NodeNames(std::uint32_t nodes, bool from_zero = false)  // NOLINT(google-explicit-constructor)
        : nodes_(nodes), from_zero_(from_zero) {}

    explicit NodeNames(const Plan& plan);

    /// "n3".
    [[nodiscard]] std::string name(history::NodeId node) const;

    /// The 3 of "n3", by which the node's directory is called.
    [[nodiscard]] std::uint32_t number(history::NodeId node) const {
        return from_zero_ && node == nodes_ ? 0 : node;
    }

    /// The node of a name that somebody wrote; 0 if it is none of these.
    [[nodiscard]] history::NodeId node(std::string_view name) const;

    /// The node of a number that stood in a name of ours.
    [[nodiscard]] history::NodeId numbered(std::uint32_t number) const {
        return from_zero_ && number == 0 ? nodes_ : number;
    }

    /// The sentence with the right names, where it was made from numbers. Whoever writes a sentence
    /// need not know the cluster then: the one name that may be wrong is nobody's. What stands in
    /// double quotes was said by somebody else and stays.
    [[nodiscard]] std::string in(std::string sentence) const;

    [[nodiscard]] std::uint32_t nodes() const { return nodes_; }

  private:
    std::uint32_t nodes_;
    bool from_zero_;
};

}  // namespace squall::harness
