#include "harness/drivers/emulated/client_links.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/systems/dialect/body.hpp"
#include "harness/systems/services/base64.hpp"
#include "history/assert.hpp"

namespace squall::harness::emulated {

std::string ClientLinks::message(std::string_view from,
                                 std::string_view to,
                                 std::string_view connection,
                                 std::string_view type,
                                 std::string_view fields) {
    return fmt::format(R"({{"src":"{}","dest":"{}","conn":"{}","body":{{"type":"{}"{}}}}})",
                       from,
                       to,
                       connection,
                       type,
                       fields);
}

std::string ClientLinks::data(std::string_view from,
                              std::string_view to,
                              std::string_view connection,
                              std::string_view bytes) {
    return message(
        from, to, connection, "data", fmt::format(R"(,"base64":"{}")", services::to_base64(bytes)));
}

std::string ClientLinks::bytes_of(std::string_view data_message) {
    return services::from_base64(dialect::unquoted(dialect::value_at(data_message, "body.base64")))
        .value_or("");
}

std::string ClientLinks::dial_as_squall(NodeId node, std::uint16_t port, Listener listener) {
    std::string name = fmt::format("c1.{}", ++own_connections_);
    dial("c1",
         node,
         name,
         message("c1",
                 fmt::format("n{}", node),
                 name,
                 "connect",
                 fmt::format(R"(,"port":{},"from_port":50000)", port)),
         std::move(listener));
    return name;
}

void ClientLinks::write_as_squall(NodeId node,
                                  const std::string& connection,
                                  std::string_view bytes) {
    send(connection, "data", data("c1", fmt::format("n{}", node), connection, bytes));
}

void ClientLinks::dial(const std::string& client,
                       NodeId node,
                       const std::string& connection,
                       std::string line,
                       Listener listener) {
    const bool added = links_.emplace(connection, Link{client, node, std::move(listener)}).second;
    SQUALL_ASSERT(added);
    send(connection, "connect", std::move(line));
}

void ClientLinks::send(const std::string& connection, std::string_view type, std::string line) {
    const auto found = links_.find(connection);
    if (found == links_.end()) {
        return;
    }
    Link& link = found->second;
    link.client_closed = link.client_closed || type == "close" || type == "reset";
    link.latest_to_node = std::max(link.latest_to_node, world_.now + world_.latency());
    world_.call_at(link.latest_to_node,
                   [this, connection, kind = std::string(type), sent = std::move(line)]() mutable {
                       arrive(connection, kind, std::move(sent));
                   });
}

void ClientLinks::abandon(const std::string& connection) {
    if (const auto found = links_.find(connection); found != links_.end()) {
        Link& link = found->second;
        link.listener = nullptr;
        if (!link.client_closed) {
            send(connection,
                 "close",
                 message(link.client, fmt::format("n{}", link.node), connection, "close"));
        }
    }
}

void ClientLinks::arrive(const std::string& connection, const std::string& type, std::string line) {
    const auto found = links_.find(connection);
    if (found == links_.end()) {
        return;
    }
    Link& link = found->second;
    const NodeId node = link.node;
    if (type == "connect") {
        link.life = world_.life_of(node);
        link.life == 0 ? send_control_back(connection, "reset", R"(,"refused":true)")
                       : send_control_back(connection, "connected");
    }
    const bool accepted = link.life != 0 && link.life == world_.life_of(node);
    if (type == "reset" || (type == "close" && link.node_closed && !link.listener)) {
        links_.erase(found);
    }
    if (accepted) {
        world_.deliver(node, std::move(line));
    }
}

void ClientLinks::node_sent(std::string_view type, const std::string& line) {
    send_back(std::string(dialect::unquoted(dialect::value_at(line, "conn"))), type, line);
}

void ClientLinks::node_ended(NodeId node) {
    for (auto& [connection, link] : links_) {
        if (link.node == node && std::exchange(link.life, 0) != 0) {
            send_control_back(connection, "reset");
        }
    }
}

void ClientLinks::send_control_back(const std::string& connection,
                                    std::string_view type,
                                    std::string_view fields) {
    const Link& link = links_.at(connection);
    send_back(connection,
              type,
              message(fmt::format("n{}", link.node), link.client, connection, type, fields));
}

void ClientLinks::send_back(const std::string& connection,
                            std::string_view type,
                            std::string line) {
    const auto found = links_.find(connection);
    if (found == links_.end()) {
        return;
    }
    Time& latest = found->second.latest_to_client;
    latest = std::max(latest, world_.now + world_.latency());
    world_.call_at(latest, [this, connection, kind = std::string(type), sent = std::move(line)] {
        const auto entry = links_.find(connection);
        if (entry == links_.end()) {
            return;
        }
        Link& link = entry->second;
        const Listener listener = link.listener;
        link.node_closed = link.node_closed || kind == "close";
        if (kind == "reset" ||
            (link.node_closed && link.client_closed && link.latest_to_node < world_.now)) {
            links_.erase(entry);
        } else if (kind == "data" && !listener) {
            send(connection,
                 "reset",
                 message(link.client, fmt::format("n{}", link.node), connection, "reset"));
        }
        if (listener) {
            listener(kind, sent);
        }
    });
}

}  // namespace squall::harness::emulated
