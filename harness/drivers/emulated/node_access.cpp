#include "harness/drivers/emulated/node_access.hpp"

#include <memory>
#include <utility>

#include <fmt/format.h>

#include "harness/systems/dialect/body.hpp"

namespace squall::harness::emulated {

namespace {

class VirtualClient final : public process::ClientConnection,
                            public std::enable_shared_from_this<VirtualClient> {
  public:
    VirtualClient(ClientLinks& links,
                  const systems::SocketSystem& system,
                  NodeId node,
                  Events events)
        : links_(links), system_(system), node_(node), events_(std::move(events)) {}

    void dial(std::uint16_t port) {
        name_ = links_.dial_as_squall(
            node_, port, [self = shared_from_this()](std::string_view type, std::string_view line) {
                self->hear(type, line);
            });
        unsent_ = system_.greeting(node_);
    }

    void send(const std::string& bytes) override {
        links_.write_as_squall(node_, name_, std::exchange(unsent_, {}) + bytes);
    }

    void close() override {
        closed_ = true;
        links_.abandon(name_);
    }

  private:
    void hear(std::string_view type, std::string_view line) {
        if (type == "connected") {
            return;
        }
        if (type == "data") {
            received_ += ClientLinks::bytes_of(line);
            std::string_view rest = received_;
            const bool readable = process::take_messages(system_, rest, events_, closed_);
            received_.erase(0, received_.size() - rest.size());
            if (readable || closed_) {
                return;
            }
        }
        close();
        events_.closed(dialect::is_set(dialect::value_at(line, "body.refused")));
    }

    ClientLinks& links_;
    const systems::SocketSystem& system_;
    NodeId node_;
    Events events_;
    std::string name_;
    std::string unsent_;
    std::string received_;
    bool closed_ = false;
};

}  // namespace

process::NodeAccess virtual_access(const Surroundings& world,
                                   ClientLinks& links,
                                   const systems::SocketSystem& system,
                                   NodeId nodes,
                                   std::uint16_t port) {
    return {.nodes = nodes,
            .dial =
                [&links, &system, port](NodeId node, process::ClientConnection::Events events) {
                    auto client =
                        std::make_shared<VirtualClient>(links, system, node, std::move(events));
                    client->dial(port);
                    return client;
                },
            .now = [&world] { return world.now; },
            .call_later =
                [&world](Duration delay, std::function<void()> callback) {
                    world.call_at(world.now + delay, std::move(callback));
                }};
}

}  // namespace squall::harness::emulated
