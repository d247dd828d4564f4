// The stores behind Maelstrom's key-value services. Keys and values are canonical JSON texts, and
// every choice comes from the seed, so equal requests get equal results. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "history/random.hpp"

namespace squall::harness::maelstrom {

/// A read has neither `from` nor `to`, a write has `to`, and a cas has both.
struct StoreRequest {
    std::string key;
    std::optional<std::string> from;
    std::optional<std::string> to;
    bool create = false;  ///< A cas creates a missing key.

    /// Returns whether the request stores `to` in a key that holds `found` (null: missing).
    [[nodiscard]] bool stores(const std::string* found) const {
        return to && (!from || (found == nullptr ? create : *found == *from));
    }
};

/// The value that a request found in its key; nothing: the key was missing.
using FoundValue = std::optional<std::string>;

/// Sequentially consistent: a request that changes nothing may run on any of the latest `window`
/// states, but on none before a state that its client has seen. A window of 1 is linearizable.
class SequentialStore {
  public:
    SequentialStore(std::uint64_t window, history::Stream choices)
        : window_(window), choices_(choices) {}

    [[nodiscard]] FoundValue apply(const std::string& client, const StoreRequest& request);

    /// Returns an estimate of the memory in use.
    [[nodiscard]] std::size_t bytes() const { return bytes_; }

  private:
    struct Version {
        std::uint64_t since = 0;  ///< The first state that has it.
        std::string value;
    };

    [[nodiscard]] const std::string* value_at(const std::string& key, std::uint64_t state) const;
    [[nodiscard]] std::uint64_t oldest_state() const;

    std::uint64_t window_;
    history::Stream choices_;
    std::uint64_t requests_ = 0;
    std::uint64_t latest_ = 0;
    std::map<std::string, std::uint64_t> seen_;  ///< The latest state of each client.
    std::map<std::string, std::vector<Version>> versions_;
    std::size_t bytes_ = 0;
};

/// Eventually consistent: each request runs on a random replica, after one random replica has sent
/// its changes to another. Of two writes to a key, the one with the later Lamport time wins.
class LastWriteWinsStore {
  public:
    explicit LastWriteWinsStore(history::Stream choices) : choices_(choices) {}

    [[nodiscard]] FoundValue apply(const StoreRequest& request);

    /// Returns an estimate of the memory in use.
    [[nodiscard]] std::size_t bytes() const { return bytes_; }

  private:
    static constexpr std::size_t replica_count = 5;

    struct Write {
        std::pair<std::uint64_t, std::size_t> time;  ///< The replica's number breaks ties.
        std::shared_ptr<const std::string> value;    ///< Shared, because values can be large.
    };

    struct Replica {
        std::uint64_t clock = 0;
        std::map<std::string, Write> values;
        std::array<std::set<std::string>, replica_count> unsent;  ///< Changed keys, by receiver.
    };

    void gossip(std::size_t from, std::size_t to);
    void merge(Replica& replica, const std::string& key, const Write& write);

    history::Stream choices_;
    std::uint64_t requests_ = 0;
    std::array<Replica, replica_count> replicas_;
    std::size_t bytes_ = 0;
};

}  // namespace squall::harness::maelstrom
