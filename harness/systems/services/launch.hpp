// The command lines of a described service: of each node, and of its client program.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/systems/services/description.hpp"
#include "harness/systems/services/exchange.hpp"

namespace squall::harness::services {

/// Where a node listens and writes.
struct NodePlace {
    std::string name;  ///< n1
    std::string host;  ///< A numeric address.
    std::uint16_t peer_port = 0;
    std::uint16_t client_port = 0;
    std::string data_directory;
    std::string trace_directory;
    std::string config_directory = {};
};

struct Launch {
    std::vector<std::string> command;
    std::vector<std::string> join;  ///< What the first life of all nodes but the first adds to it.
    std::map<std::string, std::string> environment;
};

[[nodiscard]] Launch launch_of(const Description& service,
                               history::NodeId node,
                               const std::map<history::NodeId, NodePlace>& places);

/// Returns the placeholders that describe one node.
[[nodiscard]] Names names_of(const Description& service,
                             history::NodeId node,
                             const NodePlace& place);

/// Returns those, the lists, and the placeholders about the cluster. `members` null: all nodes.
[[nodiscard]] Names all_names_of(const Description& service,
                                 history::NodeId node,
                                 const std::map<history::NodeId, NodePlace>& places,
                                 const std::set<history::NodeId>* members = nullptr);

[[nodiscard]] std::vector<std::string> words_of(const std::vector<std::string>& words,
                                                const Names& names);

/// The text with what is known of one node alone.
[[nodiscard]] std::string names_for_one(const Description& service,
                                        const std::string& text,
                                        history::NodeId node,
                                        const NodePlace& place);

/// Of the program through which clients ask; empty: they ask over HTTP.
[[nodiscard]] std::vector<std::string> client_command(const Description& service);

/// That says which version of the service this is; empty: the description names none.
[[nodiscard]] std::vector<std::string> version_command(const Description& service);

/// Splits text into possible file names. The target of a redirection is output, and is left out.
[[nodiscard]] std::vector<std::string> shell_tokens(std::string_view text);

/// Returns all text that decides what a node runs: its command, and for a service its extra
/// arguments, environment and configuration files, with placeholders expanded for every node.
[[nodiscard]] std::vector<std::string> node_words(const Plan& plan);

/// The parts of a system besides its nodes. A plan without a definition has none.
struct Inventory {
    std::string folder = ".";                       ///< The base of relative paths.
    std::vector<std::vector<std::string>> helpers;  ///< Commands of the client, model and hooks.
    std::vector<std::string> tls_files;             ///< The private key is the last one.
};

[[nodiscard]] Inventory inventory_of(const Plan& plan);

}  // namespace squall::harness::services
