// `commands::run` for commands of your own type, which a codec (raft/api/typed.hpp) converts to
// bytes. The contracts are those of raft/api/commands.hpp.
//
//     auto [client, committed] = commands::run<Put>({.self = self, .founders = all}, "data");
//     client.append_cmd({"fruit", "apple"});
//     while (const auto next = committed.next(timeout)) {
//         use(next->position, next->command);
//     }
#pragma once

#include <chrono>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "raft/api/commands.hpp"
#include "raft/api/typed.hpp"

namespace squall::raft::api::commands {

template <class Command, class Codec = JsonCodec>
class CommandClient : private Client {
  public:
    explicit CommandClient(Client client) : Client(std::move(client)) {}

    /// Both throw std::invalid_argument if the command cannot be encoded.
    [[nodiscard]] AppendResponse append_cmd(const Command& command) {
        return Client::append_cmd(encoded(command));
    }

    [[nodiscard]] AppendResponse commit_cmd(const Command& command,
                                            std::chrono::nanoseconds timeout) {
        return Client::commit_cmd(encoded(command), timeout);
    }

    using Client::change_members;
    using Client::current;
    using Client::failure;
    using Client::members;
    using Client::status;
    using Client::stop;

  private:
    [[nodiscard]] static std::string encoded(const Command& command) {
        try {
            return Codec::encode(command);
        } catch (const std::exception& error) {
            throw std::invalid_argument(std::string("cannot encode the command: ") + error.what());
        }
    }
};

/// A committed command that is not of the expected type, for example from a newer program.
class Undecodable : public std::runtime_error {
  public:
    Undecodable(Delivery delivery, const std::string& reason)
        : std::runtime_error("cannot decode the command at index " +
                             std::to_string(delivery.position) + ": " + reason +
                             "; use the same type on all nodes"),
          delivery_(std::move(delivery)) {}

    [[nodiscard]] const Delivery& delivery() const { return delivery_; }

  private:
    Delivery delivery_;
};

template <class Command>
struct TypedDelivery {
    Index position = 0;
    Command command;
};

template <class Command, class Codec = JsonCodec>
class CommandChannel : private Committed {
  public:
    explicit CommandChannel(Committed committed) : Committed(std::move(committed)) {}

    /// Also throws Undecodable, which has the bytes; the next call continues behind that command.
    [[nodiscard]] std::optional<TypedDelivery<Command>> next(std::chrono::nanoseconds timeout) {
        std::optional<Delivery> delivery = Committed::next(timeout);
        if (!delivery) {
            return std::nullopt;
        }
        try {
            return TypedDelivery<Command>{delivery->position,
                                          Codec::template decode<Command>(delivery->bytes)};
        } catch (const std::exception& error) {
            throw Undecodable(*std::move(delivery), error.what());
        }
    }

    using Committed::ended;
    using Committed::skip_to;
};

template <class Command, class Codec = JsonCodec>
struct TypedCommands {
    explicit TypedCommands(Commands bytes)
        : client(std::move(bytes.client)), committed(std::move(bytes.committed)) {}

    CommandClient<Command, Codec> client;
    CommandChannel<Command, Codec> committed;
};

template <class Command, class Codec = JsonCodec>
[[nodiscard]] TypedCommands<Command, Codec> run(Config config) {
    return TypedCommands<Command, Codec>(run(std::move(config)));
}

template <class Command, class Codec = JsonCodec>
[[nodiscard]] TypedCommands<Command, Codec> run(TcpClusterConfig cluster,
                                                const std::string& directory,
                                                RunOptions options = {}) {
    return TypedCommands<Command, Codec>(run(std::move(cluster), directory, std::move(options)));
}

}  // namespace squall::raft::api::commands
