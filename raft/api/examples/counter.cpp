// A counter on three processes (docs/guides/raft-library.md): counter ID ADDRESS ADDRESS ADDRESS
#include <charconv>
#include <iostream>
#include <string>

#include "raft/api/log_store.hpp"
#include "raft/api/node.hpp"
#include "raft/api/tcp_transport.hpp"

using namespace squall::raft;

class Counter final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        long number = 0;
        if (std::from_chars(command.begin(), command.end(), number).ptr != command.end()) {
            return std::nullopt;  // No number: nothing happens, on any node.
        }
        sum_ += number;
        return replica::Outcome{true, std::to_string(sum_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view) const override {
        return std::to_string(sum_);
    }

    [[nodiscard]] std::string snapshot() const override { return std::to_string(sum_); }

    bool restore(std::string_view bytes) override {
        sum_ = 0;
        return apply(bytes).has_value();
    }

  private:
    long sum_ = 0;
};

int main(int argc, char** argv) {
    try {
        const std::string id = argc == 5 ? argv[1] : "";
        if (id != "1" && id != "2" && id != "3") {
            throw std::runtime_error("usage: counter ID ADDRESS_OF_1 ADDRESS_OF_2 ADDRESS_OF_3");
        }
        replica::ReplicaConfig config;
        config.core.id = static_cast<NodeId>(std::stoul(id));
        config.core.voters = {1, 2, 3};
        api::DiskLogStore log("counter-" + id, config.core.id);
        api::TcpTransport network(
            config.core.id, argv[1 + config.core.id], {{1, argv[2]}, {2, argv[3]}, {3, argv[4]}});
        api::Node node({config, log, network, [] { return std::make_unique<Counter>(); }});

        for (std::string line; std::getline(std::cin, line);) {
            const auto reply = line == "?" ? node.query("").get() : node.submit(line).get();
            std::cout << reply.value.value_or(reply.message) << std::endl;
        }
    } catch (const std::exception& error) {
        std::cerr << error.what() << "\n";
        return 1;
    }
}
