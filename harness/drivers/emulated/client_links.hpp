// The connections from clients and hooks to the nodes of a simulated service. As on real processes,
// no fault touches them. Each direction keeps its order.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::emulated {

/// What the clients and hooks need of their cluster.
struct Surroundings {
    const Time& now;
    std::function<void(Time, std::function<void()>)> call_at;
    std::function<Duration()> latency;
    /// Returns the node's present incarnation, or 0 if it is down.
    std::function<std::uint64_t(NodeId)> life_of;
    std::function<void(NodeId, std::string line)> deliver;
};

class ClientLinks {
  public:
    /// Gets a message of the protocol's connections, with its type.
    using Listener = std::function<void(std::string_view type, std::string_view line)>;

    /// `world` must outlive it.
    explicit ClientLinks(const Surroundings& world) : world_(world) {}

    /// `line` is the client's `connect`.
    void dial(const std::string& client,
              NodeId node,
              const std::string& connection,
              std::string line,
              Listener listener);
    void send(const std::string& connection, std::string_view type, std::string line);
    /// The same for Squall's own requests, which come from c1. Returns the connection's name.
    [[nodiscard]] std::string dial_as_squall(NodeId node, std::uint16_t port, Listener listener);
    void write_as_squall(NodeId node, const std::string& connection, std::string_view bytes);
    /// Closes the client's end. Its listener is never called again.
    void abandon(const std::string& connection);

    void node_sent(std::string_view type, const std::string& line);
    void node_ended(NodeId node);

    [[nodiscard]] static std::string message(std::string_view from,
                                             std::string_view to,
                                             std::string_view connection,
                                             std::string_view type,
                                             std::string_view fields = {});
    [[nodiscard]] static std::string data(std::string_view from,
                                          std::string_view to,
                                          std::string_view connection,
                                          std::string_view bytes);
    [[nodiscard]] static std::string bytes_of(std::string_view data_message);

  private:
    struct Link {
        std::string client;
        NodeId node = 0;
        Listener listener;
        std::uint64_t life = 0;  ///< Of the node that has accepted it.
        Time latest_to_node{};
        Time latest_to_client{};
        bool client_closed = false;
        bool node_closed = false;
    };

    void arrive(const std::string& connection, const std::string& type, std::string line);
    void send_back(const std::string& connection, std::string_view type, std::string line);
    void send_control_back(const std::string& connection,
                           std::string_view type,
                           std::string_view fields = {});

    const Surroundings& world_;
    std::map<std::string, Link> links_;
    std::uint64_t own_connections_ = 0;
};

}  // namespace squall::harness::emulated
