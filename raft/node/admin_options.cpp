#include "raft/node/admin_options.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "raft/node/shared_options.hpp"
#include "raft/settings.hpp"

namespace squall::raft::node {

namespace {

struct RawAdmin {
    std::vector<std::string> members;
    std::vector<std::string> voters;
    std::vector<std::string> learners;
    std::vector<std::string> removed;
    std::vector<std::string> priorities;
    std::string leader;
    bool force = false;
    std::vector<std::string> settings;
    std::uint64_t cluster = 0;
    std::uint64_t patience_s = 30;
    std::optional<net::TlsFiles> tls;
};

struct Pair {
    std::string_view name;
    std::string_view value;  ///< Empty: there is no '='.
};

[[nodiscard]] Pair split(std::string_view text) {
    const std::size_t equals = text.find('=');
    return equals == std::string_view::npos ? Pair{text, {}}
                                            : Pair{text.substr(0, equals), text.substr(equals + 1)};
}

[[nodiscard]] std::optional<std::string> add_members(const std::vector<std::string>& texts,
                                                     MemberChange::To to,
                                                     std::vector<MemberChange>& changes) {
    for (const std::string& text : texts) {
        const auto [name, address] = split(text);
        const auto node = parse_integer<NodeId>(name);
        const bool reachable =
            address.empty() ||
            net::parse_address(std::string(address)).value_or(net::Address{}).port != 0;
        if (!node || *node == no_node || !reachable) {
            return fmt::format("'{}' is not an id from 1, or ID=HOST:PORT", text);
        }
        changes.push_back({*node, to, std::string(address)});
    }
    return std::nullopt;
}

[[nodiscard]] std::optional<std::string> add_priorities(const RawAdmin& raw,
                                                        AdminOptions& options) {
    for (const std::string& text : raw.priorities) {
        const auto [name, value] = split(text);
        const auto node = parse_integer<NodeId>(name);
        const auto priority = parse_integer<std::uint32_t>(value);
        if (!node || *node == no_node || !priority) {
            return fmt::format("--priority: '{}' is not ID=NUMBER", text);
        }
        const auto named = std::ranges::find(options.changes, *node, &MemberChange::node);
        if (named != options.changes.end()) {
            named->priority = *priority;
        } else {
            options.priorities[*node] = *priority;
        }
    }
    return std::nullopt;
}

[[nodiscard]] std::optional<std::string> add_settings(const RawAdmin& raw, AdminOptions& options) {
    for (const std::string& text : raw.settings) {
        const auto [name, value] = split(text);
        const auto setting = find_setting(name);
        const auto number = parse_integer<std::uint64_t>(value);
        if (!setting || !number) {
            return fmt::format(
                "--set: '{}' is not NAME=NUMBER with one of the names heartbeat-ms, "
                "election-min-ms, election-max-ms, lease-ms, clock-drift-permille, "
                "max-append-bytes, max-uncommitted-bytes, max-sessions, session-guard",
                text);
        }
        options.settings[*setting] = *number;
    }
    return std::nullopt;
}

[[nodiscard]] std::optional<std::string> convert(const RawAdmin& raw, AdminOptions& options) {
    for (const std::string& text : raw.members) {
        const auto address = net::parse_address(text);
        if (!address || address->port == 0) {
            return fmt::format(
                "'{}' is not HOST:PORT; name the ports of members, such as "
                "127.0.0.1:8000",
                text);
        }
        options.members.push_back(*address);
    }
    const std::array groups{std::pair(&raw.voters, MemberChange::To::voter),
                            std::pair(&raw.learners, MemberChange::To::learner),
                            std::pair(&raw.removed, MemberChange::To::nobody)};
    for (const auto& [texts, to] : groups) {
        if (auto problem = add_members(*texts, to, options.changes)) {
            return problem;
        }
    }
    if (auto problem = add_priorities(raw, options)) {
        return problem;
    }
    if (auto problem = add_settings(raw, options)) {
        return problem;
    }
    for (MemberChange& change : options.changes) {
        change.force = raw.force;
    }
    const bool hands_over = !raw.leader.empty();
    if (hands_over) {
        const auto leader = parse_integer<NodeId>(raw.leader);
        if (!leader || *leader == no_node) {
            return fmt::format("--leader: '{}' is not an id from 1", raw.leader);
        }
        options.changes.push_back({*leader, MemberChange::To::leader});
    }
    const int kinds =
        (options.settings.empty() ? 0 : 1) + (hands_over ? 1 : 0) +
        (options.changes.size() + options.priorities.size() > (hands_over ? 1U : 0U) ? 1 : 0);
    if (kinds > 1) {
        return "members, --leader and --set are separate changes: run one command for each";
    }
    options.tls = raw.tls;
    options.cluster = raw.cluster;
    options.patience = std::chrono::seconds(raw.patience_s);
    return std::nullopt;
}

}  // namespace

std::variant<AdminOptions, Usage> parse_admin_options(int argc, const char* const* argv) {
    CLI::App app(
        "Changes the members, the leader or the settings of a cluster, "
        "and waits until that is done. Without a change it prints the status of a member.",
        "raft-node admin");
    app.footer(
        "Example: raft-node admin 10.0.0.1:8000,10.0.0.2:8000 --remove 3\n\n"
        "Exit codes: 0 done, 1 refused or not done in time, 64 usage.");
    RawAdmin raw;
    app.add_option("members",
                   raw.members,
                   "HOST:PORT,...: the client addresses of some members; their peer addresses if "
                   "they use TLS or --no-client-admin")
        ->required()
        ->delimiter(',');
    app.add_option(
           "--voter", raw.voters, "ID or ID=HOST:PORT (the peer address): make this node a voter")
        ->delimiter(',');
    app.add_option(
           "--learner",
           raw.learners,
           "ID or ID=HOST:PORT: make this node a learner, which replicates but does not vote")
        ->delimiter(',');
    app.add_option("--remove", raw.removed, "ID: remove this node")->delimiter(',');
    app.add_flag("--force",
                 raw.force,
                 "Change the voters even if no majority of them is reachable afterwards; the "
                 "cluster then serves nothing until one is");
    app.add_option("--priority",
                   raw.priorities,
                   "ID=NUMBER: the available node with the highest priority leads; default: 0")
        ->delimiter(',');
    app.add_option("--leader", raw.leader, "ID: transfer leadership to this node");
    app.add_option(
           "--set",
           raw.settings,
           "NAME=NUMBER: overrides the flag of that name on all members, until it is set to 0; "
           "docs/reference/protocol.md lists the names")
        ->delimiter(',');
    app.add_option("--cluster", raw.cluster, "Number of the cluster; 0 accepts any")
        ->capture_default_str();
    app.add_option("--timeout-s", raw.patience_s, "How long to wait")
        ->capture_default_str()
        ->check(CLI::Range(1, 86400));
    add_tls_options(app, raw.tls, "Use mutual TLS, and trust nodes that this CA (PEM) has signed");
    return parse_command_line<AdminOptions>(
        app, argc, argv, [&](AdminOptions& options) { return convert(raw, options); });
}

}  // namespace squall::raft::node
