// A replicated key-value store for people with nc, on a log of commands
// (docs/reference/api/commands.md). The log holds the lines that change something, as clients sent
// them. Three nodes on one machine:
//
//     nodes=127.0.0.1:8001/7001,127.0.0.1:8002/7002,127.0.0.1:8003/7003
//     text_store --id 1 --peers $nodes            # then 2 and 3, in other shells
//     echo 'put fruit apple' | nc -N 127.0.0.1 8001
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <exception>
#include <map>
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
#include "raft/api/examples/text_values.hpp"
#include "raft/api/line_server.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/tcp_transport.hpp"

namespace {

using namespace squall::raft;
using namespace squall::raft::api::commands;
using api::examples::Line;
using api::examples::TextValues;

struct Options {
    NodeId id = no_node;
    std::string listen;
    std::vector<std::string> peers;
    std::string data;
    bool committed = false;
};

/// Where clients and where nodes reach each node.
struct Addresses {
    std::map<NodeId, std::string> clients;
    std::map<NodeId, std::string> nodes;
};

Addresses addresses_of(const std::vector<std::string>& peers) {
    Addresses addresses;
    for (const std::string& peer : peers) {
        const std::size_t colon = peer.rfind(':');
        const std::size_t slash = peer.rfind('/');
        if (colon == std::string::npos || slash == std::string::npos || slash < colon) {
            throw std::runtime_error(fmt::format(
                "--peers: '{}' is not IP:CLIENTS/NODES; write 127.0.0.1:8001/7001", peer));
        }
        const auto id = static_cast<NodeId>(addresses.clients.size() + 1);
        addresses.clients[id] = peer.substr(0, slash);
        addresses.nodes[id] = peer.substr(0, colon + 1) + peer.substr(slash + 1);
    }
    return addresses;
}

std::string answer_to(const Appended& appended, bool committed) {
    return fmt::format("Ok: {} at {}", committed ? "Committed" : "Appended", appended.index);
}

std::string answer_to(const NotLeader& refusal) {
    return refusal.address ? "Error: Leader is " + *refusal.address
                           : "Error: no leader is known, try again later";
}

std::string answer_to(const Error& error) {
    return "Error: " + error.text;
}

std::string answer(const std::string& text, Client client, TextValues& values, bool committed) {
    constexpr auto patience = std::chrono::seconds(5);
    const std::optional<Line> line = api::examples::parse(text);
    if (!line) {
        return "Error: this is no command; write put KEY VALUE, get KEY or del KEY";
    }
    if (line->verb == "get") {
        const CurrentResponse current = client.current(patience);
        if (const auto* index = std::get_if<Index>(&current)) {
            const std::optional<std::string> value = values.get(line->key, *index);
            return value ? "Ok: " + *value : "Error: value does not exist";
        }
        const auto* refusal = std::get_if<NotLeader>(&current);
        return refusal != nullptr ? answer_to(*refusal) : answer_to(std::get<Error>(current));
    }
    const AppendResponse response =
        committed ? client.commit_cmd(text, patience) : client.append_cmd(text);
    if (const auto* appended = std::get_if<Appended>(&response)) {
        return answer_to(*appended, committed);
    }
    const auto* refusal = std::get_if<NotLeader>(&response);
    return refusal != nullptr ? answer_to(*refusal) : answer_to(std::get<Error>(response));
}

void serve(const Options& options) {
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
    api::DiskLogStore log(directory + "/log", options.id);
    TextValues values(directory + "/values");
    api::TcpTransport transport(options.id, addresses.nodes.at(options.id), addresses.nodes);
    auto [client, committed] =
        run({core, log, transport, values.applied() + 1, {}, addresses.clients});
    const api::LineServer server(
        options.listen.empty() ? addresses.clients.at(options.id) : options.listen,
        [&, log_client = client](const std::string& line) {
            return answer(line, log_client, values, options.committed);
        });
    fmt::print("serving on {}\n", server.address());
    std::fflush(stdout);
    while (true) {
        if (const auto command = committed.next(std::chrono::hours(1))) {
            values.apply(*command);
        }
    }
}

}  // namespace

int main(int count, char** arguments) {
    Options options;
    CLI::App app("A replicated key-value store that is used with nc.");
    app.add_option("--id", options.id, "This node's place in --peers, from 1")->required();
    app.add_option("--peers", options.peers, "All nodes: IP:PORT/PORT, for clients and for nodes")
        ->delimiter(',')
        ->required();
    app.add_option("--listen", options.listen, "IP:PORT for clients, unless it is as in --peers");
    app.add_option("--data", options.data, "Directory of this node (text_store-ID)");
    app.add_flag("--committed", options.committed, "Answer a change when it is committed");
    CLI11_PARSE(app, count, arguments);
    try {
        serve(options);
    } catch (const std::exception& error) {
        fmt::print(stderr, "text_store: {}\n", error.what());
        return 1;
    }
}
