#include "raft/node/options.hpp"

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/node/shared_options.hpp"

namespace squall::raft::node {

namespace {

constexpr std::uint64_t max_u32 = std::numeric_limits<std::uint32_t>::max();
constexpr std::uint64_t max_u64 = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t day_ms = 86'400'000;
/// The number of every cluster on standard input and output.
constexpr std::uint64_t stdio_cluster = 0x4F49445453;  // "STDIO"
/// A message must fit into a frame together with one entry of the largest value and its headers.
constexpr std::uint64_t max_payload_bytes = max_message_bytes / 2;

/// Everything as the command line gives it, with the defaults that the help text shows.
struct Raw {
    bool stdio = false;
    NodeId id = no_node;
    std::vector<std::string> peers;
    std::vector<std::string> join;
    bool keep_level = false;
    bool keep_level_2 = false;
    bool keep_level_3 = false;
    bool ignore_settings = false;
    bool begins_at_newest = false;
    std::string listen_peer = "127.0.0.1:0";
    std::string listen_client = "127.0.0.1:0";
    std::string listen_metrics;
    std::string advertise;
    std::optional<net::TlsFiles> tls;
    std::optional<std::string> tls_client_ca;
    bool no_client_admin = false;
    bool leave_on_stop = false;
    std::string data;
    std::string trace;
    std::uint64_t cluster = 1;
    std::uint64_t seed = 0;
    std::uint64_t heartbeat_ms = 50;
    std::uint64_t election_min_ms = 300;
    std::uint64_t election_max_ms = 600;
    std::uint64_t snapshot_interval = replica::snapshots_by_size;
    std::uint64_t compaction_margin = 1000;
    std::uint64_t segment_bytes = std::uint64_t{16} << 20U;
    std::size_t max_inflight = 64;
    std::size_t max_append_bytes = std::size_t{256} << 10U;
    std::size_t snapshot_chunk_bytes = std::size_t{256} << 10U;
    std::size_t max_uncommitted_bytes = std::size_t{16} << 20U;
    std::size_t max_sessions = limits::default_max_sessions;
    std::size_t max_waiting = 65536;
    std::size_t max_clients = 1024;
    std::uint64_t stop_grace_ms = 1000;
    std::uint64_t stall_timeout_ms = 10000;
    std::vector<std::string> bugs;
};

/// Stricter than CLI11's own conversion, which takes "-1" for a large unsigned number.
[[nodiscard]] CLI::Validator integer(std::uint64_t min, std::uint64_t max) {
    return CLI::Validator(
        [min, max](const std::string& text) {
            const auto value = parse_integer<std::uint64_t>(text);
            if (value && *value >= min && *value <= max) {
                return std::string();
            }
            return fmt::format("{} is not an integer from {} to {}", text, min, max);
        },
        "");
}

void add_stdio(CLI::App& app, Raw& raw) {
    auto* stdio = app.add_flag(
        "--stdio",
        raw.stdio,
        "Speak Maelstrom's protocol on standard input and output instead of listening and "
        "dialling: `init` names this node and its peers. The data is in "
        "the directory n<id> in --data (traces: in --trace), or else in $SQUALL_DATA_DIR "
        "($SQUALL_TRACE_DIR) or $RAFT_DATA_DIR, or else in a temporary one that is deleted when "
        "the node "
        "stops");
    for (const char* other : {"--id",
                              "--peers",
                              "--join",
                              "--listen-peer",
                              "--listen-client",
                              "--listen-metrics",
                              "--advertise",
                              "--tls-ca",
                              "--no-client-admin",
                              "--leave-on-stop",
                              "--cluster"}) {
        stdio->excludes(app.get_option(other));
    }
}

void add_versions(CLI::App& app, Raw& raw) {
    app.add_flag("--keep-level-1",
                 raw.keep_level,
                 "Stay at cluster version 1, so that a rollback to raft-node 0.1.0 is possible; "
                 "membership changes are refused");
    app.add_flag("--keep-level-2",
                 raw.keep_level_2,
                 "Stay at cluster version 2, so that earlier releases can join and a rollback is "
                 "possible; the cluster gets no identity")
        ->envname("RAFT_KEEP_LEVEL_2");
    app.add_flag("--keep-level-3",
                 raw.keep_level_3,
                 "Stay at cluster version 3, so that a rollback to raft-node 0.3 is possible; "
                 "--max-sessions must then never change, and a moved node keeps its disk id");
    app.add_flag("--begin-at-level-2",
                 raw.begins_at_newest,
                 "Start a new cluster at cluster version 2; all members must support it")
        ->excludes("--keep-level-1");
}

void add_identity(CLI::App& app, Raw& raw) {
    app.add_option("--id", raw.id, "This node's id, from 1; required without --stdio")
        ->check(integer(1, max_u32));
    app.add_option(
           "--peers",
           raw.peers,
           "Where to dial every node: 1=HOST:PORT,2=HOST:PORT,... HOST is a name, an IPv4 address "
           "or [an IPv6 address]. "
           "Without --join, these ids and --id are the voters of a new cluster. An entry for "
           "--id itself is the address that this node advertises instead of --listen-peer")
        ->delimiter(',');
    app.add_option("--join",
                   raw.join,
                   "Join a cluster that exists: HOST:PORT,... are the client addresses of some "
                   "members (with TLS or --no-client-admin: their peer addresses). This node then "
                   "becomes a voter once it has caught up")
        ->delimiter(',');
    add_versions(app, raw);
    app.add_option("--listen-peer",
                   raw.listen_peer,
                   "Address on which other nodes dial this one; port 0 lets the system choose")
        ->capture_default_str();
    app.add_option("--listen-client",
                   raw.listen_client,
                   "Address on which clients dial this node; port 0 lets the system choose")
        ->capture_default_str();
    app.add_option("--listen-metrics",
                   raw.listen_metrics,
                   "Address that serves GET /metrics for Prometheus; default: none");
    app.add_flag("--leave-on-stop",
                 raw.leave_on_stop,
                 "A SIGTERM removes this node from the cluster before it stops");
    app.add_option("--data",
                   raw.data,
                   "Directory of the log and the snapshots; made if missing; required without "
                   "--stdio");
    app.add_option(
        "--trace",
        raw.trace,
        "Directory for trace-<incarnation>.jsonl (docs/reference/trace-format.md); none: no trace");
    app.add_option("--cluster",
                   raw.cluster,
                   "Number of the cluster; nodes of different clusters do not talk to each other")
        ->capture_default_str()
        ->check(integer(1, max_u64));
    app.add_option("--seed", raw.seed, "Seed of the election timeouts; 0 chooses one at random")
        ->capture_default_str()
        ->check(integer(0, max_u64));
    app.add_option("--bug", raw.bugs, "Inject a bug (repeatable); see `squall list`")
        ->expected(1)
        ->take_all();
}

void add_access(CLI::App& app, Raw& raw) {
    app.add_option("--advertise",
                   raw.advertise,
                   "HOST:PORT at which other nodes dial this one, if not at --listen-peer; port 0 "
                   "stands for the listening port");
    add_tls_options(
        app,
        raw.tls,
        "Require mutual TLS on the peer port. Every certificate that this CA (PEM) has signed may "
        "act as a member and administer the cluster. Implies --no-client-admin");
    app.add_option("--tls-client-ca",
                   raw.tls_client_ca,
                   "Require mutual TLS on the client port too. Certificates of this independent CA "
                   "(PEM) may only read, write and get the status")
        ->check(CLI::ExistingFile)
        ->needs("--tls-ca");
    app.add_flag(
        "--no-client-admin",
        raw.no_client_admin,
        "Refuse changes of members, settings and the leader on the client port. `raft-node admin` "
        "and --join then use the peer port, which needs TLS or a firewall");
}

void add_timing(CLI::App& app, Raw& raw) {
    app.add_option("--heartbeat-ms", raw.heartbeat_ms, "Time between a leader's heartbeats")
        ->capture_default_str()
        ->check(integer(1, day_ms));
    app.add_option("--election-min-ms", raw.election_min_ms, "Minimum election timeout")
        ->capture_default_str()
        ->check(integer(1, day_ms));
    app.add_option("--election-max-ms",
                   raw.election_max_ms,
                   "Maximum election timeout; each timeout is sampled from [min, max)")
        ->capture_default_str()
        ->check(integer(1, day_ms));
    app.add_flag("--ignore-settings",
                 raw.ignore_settings,
                 "Use this node's flags instead of the cluster's timeouts, lease and sizes, to "
                 "clear a setting that stops the cluster. Stop all nodes first, and start all "
                 "with this flag");
    app.add_option("--stop-grace-ms",
                   raw.stop_grace_ms,
                   "How long a SIGTERM waits for open requests to be answered")
        ->capture_default_str()
        ->check(integer(0, day_ms));
    app.add_option("--stall-timeout-ms",
                   raw.stall_timeout_ms,
                   "How long a connection may keep a hello or a frame incomplete, or leave its "
                   "input unread, before it is closed")
        ->capture_default_str()
        ->check(integer(100, day_ms));
}

void add_limits(CLI::App& app, Raw& raw) {
    const auto size = [&app](
                          const char* flag, auto& target, const char* help, CLI::Validator check) {
        app.add_option(flag, target, help)->capture_default_str()->check(std::move(check));
    };
    app.add_option("--snapshot-interval",
                   raw.snapshot_interval,
                   "Entries applied between two snapshots; default: 10000, or more until the log "
                   "is as large as the previous snapshot")
        ->check(integer(1, max_u64));
    size("--compaction-margin",
         raw.compaction_margin,
         "Entries kept behind a snapshot, so that slightly slow followers need none",
         integer(0, max_u64));
    size("--segment-bytes",
         raw.segment_bytes,
         "Size of a file of the write-ahead log",
         integer(4096, std::uint64_t{1} << 30U));
    size("--max-inflight",
         raw.max_inflight,
         "Append messages to one follower that may await their reply",
         integer(1, 65536));
    size("--max-append-bytes",
         raw.max_append_bytes,
         "Entries in one append message, at least one",
         integer(1, max_payload_bytes));
    size("--snapshot-chunk-bytes",
         raw.snapshot_chunk_bytes,
         "Bytes of a snapshot in one message",
         integer(1, max_payload_bytes));
    size("--max-uncommitted-bytes",
         raw.max_uncommitted_bytes,
         "Size of the uncommitted entries of a leader; above this limit, clients get `overloaded`",
         integer(1, std::uint64_t{1} << 32U));
    size("--max-sessions",
         raw.max_sessions,
         "Client sessions remembered by a new cluster; the same on all founders. Fixed from "
         "cluster version 4 on: change it with `raft-node admin --set max-sessions=N`",
         integer(1, max_u32));
    size("--max-waiting",
         raw.max_waiting,
         "Pending requests; above this limit, clients get `overloaded`",
         integer(1, max_u32));
    size("--max-clients",
         raw.max_clients,
         "Client connections, as far as the system's limit of open files allows; for more, those "
         "that have been idle longest are closed",
         integer(1, 65536));
}

/// The problem, if there is one.
[[nodiscard]] std::optional<std::string> parse_peers(const Raw& raw, Options& options) {
    std::map<NodeId, net::Address> peers;
    for (const std::string& text : raw.peers) {
        const std::size_t equals = text.find('=');
        const NodeId id = parse_integer<NodeId>(text.substr(0, equals)).value_or(no_node);
        if (equals == std::string::npos || id == no_node) {
            return fmt::format("--peers: '{}' is not ID=HOST:PORT with an id from 1", text);
        }
        const auto address = net::parse_address(text.substr(equals + 1));
        if (!address || address->port == 0) {
            return fmt::format(
                "--peers: the address in '{}' is not HOST:PORT with a port from 1; "
                "write node1:7000, 127.0.0.1:7000 or [::1]:7000",
                text);
        }
        if (!peers.emplace(id, *address).second) {
            return fmt::format("--peers: node {} is named twice; name each once", id);
        }
    }
    if (auto own = peers.extract(raw.id)) {
        options.advertised = std::move(own.mapped());
    }
    options.peers = std::move(peers);
    return std::nullopt;
}

[[nodiscard]] std::optional<std::string> parse_join(const Raw& raw, Options& options) {
    for (const std::string& text : raw.join) {
        const auto address = net::parse_address(text);
        if (!address || address->port == 0) {
            return fmt::format(
                "--join: '{}' is not HOST:PORT with a port from 1; write node1:7000, "
                "127.0.0.1:7000 or "
                "[::1]:7000",
                text);
        }
        options.join.push_back(*address);
    }
    return std::nullopt;
}

/// Runs after `parse_peers`, because --advertise overrides this node's entry there.
[[nodiscard]] std::optional<std::string> parse_access(const Raw& raw, Options& options) {
    options.tls = raw.tls;
    options.tls_client_ca = raw.tls_client_ca.value_or("");
    options.client_admin = !raw.no_client_admin && !raw.tls;
    if (!raw.advertise.empty()) {
        try {
            options.advertised = net::advertised_address(raw.advertise);
        } catch (const std::runtime_error& error) {
            return fmt::format("--advertise: {}", error.what());
        }
    }
    return std::nullopt;
}

[[nodiscard]] std::optional<std::string> parse_bugs(const Raw& raw, zoo::Bugs& bugs) {
    for (const std::string& slug : raw.bugs) {
        if (slug == "none") {
            continue;  // For whoever fills in a command line.
        }
        const std::optional<zoo::Bug> bug = zoo::find(slug);
        if (!bug) {
            std::vector<std::string_view> slugs;
            for (const zoo::Description& entry : zoo::catalogue) {
                slugs.push_back(entry.slug);
            }
            return fmt::format(
                "--bug: there is no bug '{}'; choose from {}", slug, fmt::join(slugs, ", "));
        }
        if (!zoo::Bugs::compiled_in) {
            return fmt::format(
                "--bug: '{}' cannot be switched on, this build has no bugs in it; "
                "configure with -DSQUALL_ZOO=ON",
                slug);
        }
        bugs.enable(*bug);
    }
    return std::nullopt;
}

/// What no single flag can tell.
[[nodiscard]] std::optional<std::string> find_contradiction(const Raw& raw) {
    if (!raw.stdio && (raw.id == no_node || raw.data.empty())) {
        return fmt::format("{} is required without --stdio", raw.id == no_node ? "--id" : "--data");
    }
    if (raw.stdio &&
        std::max(raw.max_append_bytes, raw.snapshot_chunk_bytes) > limits::stdio_payload_bytes) {
        return fmt::format(
            "--max-append-bytes, --snapshot-chunk-bytes: with --stdio at most {}, so that a "
            "message fits into a line",
            limits::stdio_payload_bytes);
    }
    if (raw.election_min_ms <= raw.heartbeat_ms) {
        return fmt::format(
            "--election-min-ms: {} leaves no time for a heartbeat; "
            "raise it above --heartbeat-ms ({})",
            raw.election_min_ms,
            raw.heartbeat_ms);
    }
    if (raw.election_max_ms <= raw.election_min_ms) {
        return fmt::format(
            "--election-max-ms: {} leaves an empty range; "
            "raise it above --election-min-ms ({})",
            raw.election_max_ms,
            raw.election_min_ms);
    }
    return std::nullopt;
}

[[nodiscard]] CoreConfig core_config(const Raw& raw, const Options& options) {
    CoreConfig core;
    core.id = raw.id;
    if (options.join.empty()) {
        core.voters.push_back(raw.id);
        for (const auto& [id, address] : options.peers) {
            core.voters.push_back(id);
        }
        std::sort(core.voters.begin(), core.voters.end());
    }
    core.replaced = !options.join.empty();
    core.level = raw.keep_level     ? first_level
                 : raw.keep_level_2 ? newest_level
                 : raw.keep_level_3 ? identity_level
                                    : determinism_level;
    core.ignores_settings = raw.ignore_settings;
    core.whole_envelopes = true;
    core.raises_level = !raw.keep_level && !raw.stdio;
    core.begins_at = raw.begins_at_newest ? newest_level : first_level;
    core.heartbeat_interval = std::chrono::milliseconds(raw.heartbeat_ms);
    core.election_timeout_min = std::chrono::milliseconds(raw.election_min_ms);
    core.election_timeout_max = std::chrono::milliseconds(raw.election_max_ms);
    core.max_inflight_messages = raw.max_inflight;
    core.max_append_bytes = raw.max_append_bytes;
    core.max_uncommitted_bytes = raw.max_uncommitted_bytes;
    core.snapshot_chunk_bytes = raw.snapshot_chunk_bytes;
    core.compaction_margin = raw.compaction_margin;
    core.seed = raw.seed;
    return core;
}

/// The problem, if there is one.
[[nodiscard]] std::optional<std::string> convert(const Raw& raw, Options& options) {
    const auto listen_peer = net::parse_address(raw.listen_peer);
    const auto listen_client = net::parse_address(raw.listen_client);
    if (!listen_peer || !listen_client) {
        return fmt::format("{}: '{}' is not HOST:PORT; write 127.0.0.1:7000 or [::1]:7000",
                           listen_peer ? "--listen-client" : "--listen-peer",
                           listen_peer ? raw.listen_client : raw.listen_peer);
    }
    if (!raw.listen_metrics.empty()) {
        options.listen_metrics = net::parse_address(raw.listen_metrics);
        if (!options.listen_metrics) {
            return fmt::format("--listen-metrics: '{}' is not HOST:PORT; write 127.0.0.1:9090",
                               raw.listen_metrics);
        }
    }
    for (auto problem : {parse_peers(raw, options),
                         parse_join(raw, options),
                         parse_access(raw, options),
                         find_contradiction(raw)}) {
        if (problem) {
            return problem;
        }
    }
    options.stdio = raw.stdio;
    options.id = raw.id;
    // What sockets wrote need not be the JSON that has to come out here.
    options.cluster = raw.stdio ? stdio_cluster : raw.cluster;
    options.listen_peer = *listen_peer;
    options.listen_client = *listen_client;
    options.leave_on_stop = raw.leave_on_stop;
    options.data_directory = raw.data;
    if (!raw.trace.empty()) {
        options.trace_directory = raw.trace;
    }
    options.max_clients = raw.max_clients;
    options.stop_grace = std::chrono::milliseconds(raw.stop_grace_ms);
    options.stall_timeout = std::chrono::milliseconds(raw.stall_timeout_ms);
    options.server.core = core_config(raw, options);
    options.server.snapshot_interval = raw.snapshot_interval;
    options.server.max_sessions = raw.max_sessions;
    options.server.max_waiting = raw.max_waiting;
    options.storage.node = raw.id;
    options.storage.cluster = options.cluster;
    options.storage.segment_bytes = raw.segment_bytes;
    zoo::Bugs bugs;
    if (auto problem = parse_bugs(raw, bugs)) {
        return problem;
    }
    options.server.core.bugs = bugs;
    options.storage.bugs = bugs;
    return std::nullopt;
}

}  // namespace

std::variant<Options, Usage> parse_options(int argc, const char* const* argv) {
    CLI::App app("One replica of a linearizable key-value store, kept consistent by Raft.",
                 "raft-node");
    app.footer(
        "`raft-node admin` changes the members and settings of a cluster, and `raft-node "
        "recover`\nrecovers one that has lost its majority; see their --help.\n\n"
        "Exit codes: 0 stopped by SIGTERM or SIGINT, 1 could not start (such as an address that "
        "is\n"
        "taken), 3 the disk failed, is corrupt, or is in use by another\n"
        "process, 4 the state differs from that of a majority, 64 usage.");
    Raw raw;
    add_identity(app, raw);
    add_access(app, raw);
    add_stdio(app, raw);
    add_timing(app, raw);
    add_limits(app, raw);
    return parse_command_line<Options>(
        app, argc, argv, [&](Options& options) { return convert(raw, options); });
}

}  // namespace squall::raft::node
