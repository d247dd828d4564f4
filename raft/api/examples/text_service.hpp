// The text store without its storage: the protocol, the flags and the loop that applies committed
// commands. text_store.cpp and text_store_leveldb.cpp each add a `TextValues`.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "raft/api/commands.hpp"
#include "raft/api/line_server.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/tcp_transport.hpp"

namespace squall::raft::api::examples {

/// put KEY VALUE, get KEY or del KEY. A value may contain spaces.
struct Line {
    std::string verb;
    std::string key;
    std::string value;
};

/// Nothing: it is none of these.
[[nodiscard]] inline std::optional<Line> parse(const std::string& text) {
    const std::size_t space = text.find(' ');
    if (space == std::string::npos) {
        return std::nullopt;
    }
    Line line{text.substr(0, space), text.substr(space + 1), {}};
    if (line.verb == "put") {
        const std::size_t end = std::min(line.key.find(' '), line.key.size());
        line.value = line.key.substr(std::min(end + 1, line.key.size()));
        line.key.resize(end);
    }
    const bool known = line.verb == "put" ? !line.value.empty()
                                          : (line.verb == "get" || line.verb == "del") &&
                                                line.key.find(' ') == std::string::npos;
    return known && !line.key.empty() ? std::optional(line) : std::nullopt;
}

/// The values that every node computes from the same lines. One thread calls it at a time.
class TextValues {
  public:
    TextValues() = default;
    virtual ~TextValues() = default;
    TextValues(const TextValues&) = delete;
    TextValues& operator=(const TextValues&) = delete;

    /// The position of the last command that the values contain. After a crash it may be an earlier
    /// one, but not by more than the log keeps (`KeepLimits`).
    [[nodiscard]] virtual Position applied() const = 0;

    /// Applies at least one command, and skips those that are neither `put` nor `del`.
    virtual void apply(const std::vector<Delivery>& batch) = 0;

    [[nodiscard]] virtual std::optional<std::string> get(const std::string& key) const = 0;
};

using OpenValues = std::function<std::unique_ptr<TextValues>(const std::string& directory)>;

/// Shares the values between the thread that applies and those that serve clients.
class SharedValues {
  public:
    explicit SharedValues(TextValues& values) : values_(values) {}

    void apply(const std::vector<Delivery>& batch) {
        const std::scoped_lock lock(mutex_);
        values_.apply(batch);
        changed_.notify_all();
    }

    /// Returns the response to `get`, once the values contain the command at `position`.
    std::string get(const std::string& key, Position position, std::chrono::seconds timeout) {
        std::unique_lock lock(mutex_);
        if (!changed_.wait_for(lock, timeout, [&] { return values_.applied() >= position; })) {
            return "Error: this node is still catching up, try again later";
        }
        const std::optional<std::string> value = values_.get(key);
        return value ? "Ok: " + *value : "Error: value does not exist";
    }

  private:
    std::mutex mutex_;
    std::condition_variable changed_;
    TextValues& values_;
};

struct TextOptions {
    NodeId id = no_node;
    std::string listen;
    std::string listen_peers;
    std::vector<std::string> peers;
    std::string data;
    bool committed = false;
};

/// Where clients and where nodes reach each node.
struct Addresses {
    std::map<NodeId, std::string> clients;
    std::map<NodeId, std::string> nodes;
};

inline Addresses addresses_of(const std::vector<std::string>& peers) {
    Addresses addresses;
    for (const std::string& peer : peers) {
        const std::size_t colon = peer.rfind(':');
        const std::size_t slash = peer.rfind('/');
        if (colon == std::string::npos || slash == std::string::npos || slash < colon) {
            throw std::runtime_error(fmt::format(
                "--peers: '{}' is not HOST:CLIENTS/NODES; write 127.0.0.1:8001/7001", peer));
        }
        const auto id = static_cast<NodeId>(addresses.clients.size() + 1);
        addresses.clients[id] = peer.substr(0, slash);
        addresses.nodes[id] = peer.substr(0, colon + 1) + peer.substr(slash + 1);
    }
    return addresses;
}

inline std::string answer_to(const commands::Appended& appended, bool committed) {
    return fmt::format("Ok: {} at {}", committed ? "Committed" : "Appended", appended.index);
}

inline std::string answer_to(const commands::NotLeader& refusal) {
    return refusal.address ? "Error: Leader is " + *refusal.address
                           : "Error: no leader is known, try again later";
}

inline std::string answer_to(const commands::Error& error) {
    return "Error: " + error.text;
}

inline std::string answer(const std::string& text,
                          commands::Client client,
                          SharedValues& values,
                          bool committed) {
    constexpr auto patience = std::chrono::seconds(5);
    const std::optional<Line> line = parse(text);
    if (!line) {
        return "Error: unknown command; write put KEY VALUE, get KEY or del KEY";
    }
    if (line->verb == "get") {
        const commands::CurrentResponse current = client.current(patience);
        if (const auto* index = std::get_if<Index>(&current)) {
            return values.get(line->key, *index, patience);
        }
        const auto* refusal = std::get_if<commands::NotLeader>(&current);
        return refusal != nullptr ? answer_to(*refusal)
                                  : answer_to(std::get<commands::Error>(current));
    }
    const commands::AppendResponse response =
        committed ? client.commit_cmd(text, patience) : client.append_cmd(text);
    if (const auto* appended = std::get_if<commands::Appended>(&response)) {
        return answer_to(*appended, committed);
    }
    const auto* refusal = std::get_if<commands::NotLeader>(&response);
    return refusal != nullptr ? answer_to(*refusal)
                              : answer_to(std::get<commands::Error>(response));
}

/// Waits for a committed command, and adds those that are ready, so that they share one write.
inline std::vector<Delivery> next_batch(commands::Committed& committed) {
    constexpr std::size_t most = 256;
    std::vector<Delivery> batch;
    while (batch.size() < most) {
        auto command = committed.next(std::chrono::hours(batch.empty() ? 1 : 0));
        if (!command) {
            break;
        }
        batch.push_back(std::move(*command));
    }
    return batch;
}

inline void serve(const TextOptions& options, const OpenValues& open) {
    const Addresses addresses = addresses_of(options.peers);
    if (!addresses.nodes.contains(options.id)) {
        throw std::runtime_error(fmt::format(
            "--id: there is no node {} among the {} of --peers", options.id, options.peers.size()));
    }
    CoreConfig core;
    core.id = options.id;
    for (const auto& [id, address] : addresses.nodes) {
        core.voters.push_back(id);
    }
    const std::string directory =
        options.data.empty() ? fmt::format("text_store-{}", options.id) : options.data;
    DiskLogStore log(directory + "/log", options.id);
    const std::unique_ptr<TextValues> stored = open(directory);
    SharedValues values(*stored);
    const std::string& advertised = addresses.nodes.at(options.id);
    const Logger logger = [](LogLevel level, std::string_view line) {
        if (level != LogLevel::info) {
            fmt::print(stderr, "{}\n", line);
        }
    };
    TcpTransport transport(options.id,
                           options.listen_peers.empty() ? advertised : options.listen_peers,
                           addresses.nodes,
                           1,
                           {.advertise = advertised, .logger = logger});
    auto [client, committed] = commands::run(commands::Config{.core = core,
                                                              .log = log,
                                                              .transport = transport,
                                                              .first = stored->applied() + 1,
                                                              .addresses = addresses.clients,
                                                              .logger = logger});
    const LineServer server(
        options.listen.empty() ? addresses.clients.at(options.id) : options.listen,
        [&, log_client = client](const std::string& line) {
            return answer(line, log_client, values, options.committed);
        });
    fmt::print("serving on {}\n", server.address());
    std::fflush(stdout);
    while (true) {
        if (const std::vector<Delivery> batch = next_batch(committed); !batch.empty()) {
            values.apply(batch);
        }
    }
}

inline int text_store_main(int count, char** arguments, const OpenValues& open) {
    TextOptions options;
    CLI::App app("A replicated key-value store that is used with nc.");
    app.add_option("--id", options.id, "This node's place in --peers, from 1")->required();
    app.add_option("--peers", options.peers, "All nodes: HOST:PORT/PORT, for clients and for nodes")
        ->delimiter(',')
        ->required();
    app.add_option("--listen", options.listen, "HOST:PORT for clients, unless it is as in --peers");
    app.add_option("--listen-peers", options.listen_peers, "The same for the other nodes");
    app.add_option("--data", options.data, "Directory of this node (text_store-ID)");
    app.add_flag("--committed", options.committed, "Answer a change when it is committed");
    CLI11_PARSE(app, count, arguments);
    try {
        serve(options, open);
    } catch (const Forgotten&) {
        fmt::print(stderr,
                   "text_store: the log no longer has the commands that this node missed; stop "
                   "another node and copy everything but log/ from its data directory\n");
    } catch (const std::exception& error) {
        fmt::print(stderr, "text_store: {}\n", error.what());
    }
    return 1;
}

}  // namespace squall::raft::api::examples
