// A RapidCheck state-machine test of an API's life cycle on three nodes: start, fail to start,
// write, stop, fail, destroy, leave and join, also from callbacks and from several threads. A model
// says which nodes run and which writes must be visible; a `Subject` adapts one API to it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "raft/api/log_store.hpp"
#include "raft/core.hpp"

namespace squall::raft::api::api_life_cycle {

enum class Written : std::uint8_t { done, refused, unknown };

/// An API with one object at most in each of the places 1 to 3. All functions but `start`, `found`
/// and `destroy` need an object in the place, and may be called from several threads.
class Subject {
  public:
    virtual ~Subject() = default;

    /// Puts a new object in the place, and then destroys the one that was there. If it throws,
    /// nothing has changed. `members` are those of the present.
    virtual void start(NodeId place,
                       const CoreConfig& config,
                       LogStore& log,
                       const std::set<NodeId>& members) = 0;

    /// Once, when the first three objects exist.
    virtual void found() {}

    virtual void stop(NodeId place) = 0;
    virtual void destroy(NodeId place) = 0;

    /// Makes the running node call `action` soon, from user code on its own thread.
    virtual void in_callback(NodeId place, std::function<void()> action) = 0;

    /// One attempt, which must complete whatever the state of the cluster.
    [[nodiscard]] virtual Written write(NodeId place, const std::string& value) = 0;
    /// What all running members must come to agree on; empty: nothing yet.
    [[nodiscard]] virtual std::vector<std::string> view(NodeId place) = 0;
    /// Nothing while the node runs; afterwards a text that contains its failure, if it had one.
    [[nodiscard]] virtual std::optional<std::string> end(NodeId place) = 0;

    /// One attempt to make `voters` the members, of which `node` is the one that joins or leaves.
    virtual void change(NodeId place, NodeId node, const std::set<NodeId>& voters) = 0;
    /// Empty during a change.
    [[nodiscard]] virtual std::set<NodeId> voters(NodeId place) = 0;

    /// Whether a view is the sequence of written values.
    [[nodiscard]] virtual bool replicates() const { return true; }

    [[nodiscard]] virtual bool may_destroy_in_callback() const { return true; }
};

/// Runs random sequences of steps, each on a new subject, and fails the present test on the first
/// that differs from the model. It runs a tenth of RapidCheck's `max_success` sequences.
void check(const std::function<std::unique_ptr<Subject>()>& make_subject);

}  // namespace squall::raft::api::api_life_cycle
