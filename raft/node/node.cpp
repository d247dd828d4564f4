#include "raft/node/node.hpp"

#include <algorithm>
#include <csignal>
#include <exception>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <system_error>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <fmt/format.h>
#include <pthread.h>

#include "raft/node/descriptors.hpp"
#include "raft/node/event_log.hpp"
#include "raft/node/metrics_page.hpp"
#include "raft/node/network.hpp"
#include "raft/node/server_host.hpp"
#include "raft/node/socket_network.hpp"
#include "raft/node/status.hpp"
#include "raft/node/stdio_network.hpp"
#include "raft/node/stdio_start.hpp"
#include "raft/runtime/clock.hpp"
#include "raft/runtime/inbox.hpp"
#include "raft/runtime/raft_loop.hpp"
#include "raft/runtime/trace_writer.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/posix_disk.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/storage.hpp"

namespace squall::raft::node {

namespace {

/// How often a stopping node looks whether everything has been answered.
constexpr auto stop_poll = std::chrono::milliseconds(2);

/// Between two requests to be removed, and until it gives up.
constexpr auto leave_pause = std::chrono::milliseconds(100);
constexpr auto leave_patience = std::chrono::seconds(10);

[[nodiscard]] std::uint64_t drawn_seed() {
    std::random_device device;
    return (std::uint64_t{device()} << 32U) | device();
}

[[nodiscard]] const std::string& made(const std::string& directory) {
    std::filesystem::create_directories(directory);
    return directory;
}

/// A disk that fails ends the process at once: after a failed fsync nothing is known.
template <typename Work>
void on_disk(const Work& work) noexcept {
    try {
        work();
    } catch (const storage::DiskError& error) {
        fatal(exit_disk, error.what());
    }
}

using MakeNetwork = std::function<std::unique_ptr<Network>(const Network::Parts&)>;

/// Members stand in the order in which they need each other: the threads come last, so that they
/// are joined first.
class Node {
  public:
    Node(Options options, const MakeNetwork& make_network);

    void run();

  private:
    [[nodiscard]] runtime::RaftLoop::Parts loop_parts();
    void serve();
    void step();
    void stop(const std::string& why);
    void stop_taking();
    void leave(std::chrono::steady_clock::time_point deadline);
    void stop_when_idle(std::chrono::steady_clock::time_point deadline);
    [[nodiscard]] std::map<std::string, std::uint64_t> gauges() const;
    [[nodiscard]] std::string status() const;

    Options options_;
    Metrics metrics_;
    StatusBoard board_;
    boost::asio::io_context io_{1};
    /// The step runs after the handlers that are ready, so their requests share it.
    runtime::Inbox inbox_{[this] { boost::asio::post(io_, [this] { step(); }); }};
    boost::asio::signal_set signals_{io_, SIGTERM, SIGINT};
    boost::asio::steady_timer stop_timer_{io_};
    std::unique_ptr<Network> network_;
    storage::PosixDisk disk_;
    storage::Storage storage_;
    std::optional<runtime::TraceWriter> trace_;
    std::optional<ServerHost> host_;
    std::optional<runtime::RaftLoop> loop_;
    Time step_at_ = Time::max();  ///< The server's next deadline; none while a step is posted.
    bool stopping_ = false;
};

Node::Node(Options options, const MakeNetwork& make_network)
    : options_(std::move(options)),
      network_(make_network({io_,
                             options_,
                             inbox_,
                             board_,
                             metrics_,
                             [this] { return status(); },
                             [this] { return metrics_page(board_.read(), metrics_, gauges()); },
                             [this](const std::string& why) { stop(why); }})),
      disk_(made(options_.data_directory)),
      storage_(storage::with_its_log(disk_), options_.storage) {
    if (options_.trace_directory) {
        trace_.emplace(*options_.trace_directory, options_.id);
    }
    options_.server.core.disk = storage::identify(disk_, drawn_seed());
    options_.server.core.disks = storage::disk_ids(disk_);
    options_.server.core.new_disk_seed = drawn_seed() | 1U;
    options_.server.snapshots_aside = true;
    host_.emplace(
        options_.id,
        server::Server(options_.server, storage_.take_recovered(), runtime::monotonic_now()),
        ServerHost::Parts{*network_, board_, metrics_, options_.server.max_sessions});
}

/// Any exception but those of disk and trace is a bug, which `noexcept` turns into an abort.
runtime::RaftLoop::Parts Node::loop_parts() {
    return {.inbox = inbox_,
            .trace = trace_ ? &*trace_ : nullptr,
            .step = [this](Time now,
                           auto inputs) noexcept { return host_->step(now, std::move(inputs)); },
            .next_deadline = [this] { return host_->next_deadline(); },
            .deliver = [this](server::Output& output) noexcept { host_->deliver(output); },
            .stopped =
                [](const std::string& failure) {
                    if (!failure.empty()) {
                        fatal(exit_disk, failure);
                    }
                },
            .write =
                [this](std::span<const Persist> batch) {
                    on_disk([&] { storage_.write(batch); });
                    metrics_.persists.add(batch.size());
                    metrics_.log_writes.add();
                },
            .store_snapshot =
                [this](const Snapshot& snapshot) {
                    on_disk([&] {
                        storage::store_snapshot(disk_, snapshot, limits::snapshot_portion_bytes);
                    });
                },
            .polled = true};
}

void Node::run() {
    // Nothing comes in before io_ runs.
    network_->start();
    loop_.emplace(loop_parts());
    step();
    network_->carry({});  // Dials the members in the log before the first message is due.
    signals_.async_wait([this](const boost::system::error_code& error, int signal) {
        if (!error) {
            // A second signal finds the default action: the end, at once.
            boost::system::error_code ignored;
            signals_.clear(ignored);
            stop(fmt::format("signal={}", signal));
        }
    });
    ::pthread_setname_np(::pthread_self(), "raft-net");
    serve();
    loop_.reset();
    log_event(options_.id, "stopped");
}

/// The deadline is the timeout of the wait, because clock faults do not reach Asio's timers.
void Node::serve() {
    while (!io_.stopped()) {
        if (io_.run_one_until(std::chrono::steady_clock::time_point(step_at_)) == 0) {
            step_at_ = Time::max();
            inbox_.wake();
        }
    }
}

void Node::step() {
    loop_->poll();
    step_at_ = std::max(host_->next_deadline(), Time{});
}

void Node::stop(const std::string& why) {
    if (std::exchange(stopping_, true)) {
        return;
    }
    log_event(options_.id, fmt::format("stopping {}", why));
    if (options_.leave_on_stop) {
        leave(std::chrono::steady_clock::now() + leave_patience);
    } else {
        stop_taking();
    }
}

void Node::stop_taking() {
    network_->stop_taking();
    stop_when_idle(std::chrono::steady_clock::now() + options_.stop_grace);
}

/// Asks to be removed, again and again until that is so, and goes on serving meanwhile.
void Node::leave(std::chrono::steady_clock::time_point deadline) {
    const NodeStatus status = board_.read();
    const auto& members = status.members;
    // One that is still in the log of a later leader is carried on by it. A leader stays until the
    // others know.
    const bool member =
        status.core.role == Role::leader ||
        (members && std::ranges::binary_search(receivers(members->members), options_.id));
    const bool last = members && members->members.voters == std::vector<NodeId>{options_.id};
    if (!member || last || std::chrono::steady_clock::now() >= deadline) {
        log_event(options_.id,
                  !member ? "left the cluster"
                  : last  ? "stays in the cluster: it is the only voter"
                          : "could not leave the cluster in time; remove it with raft-node admin");
        stop_taking();
        return;
    }
    // Nobody waits for the answer: no client has the token 0.
    static_cast<void>(inbox_.push_client(
        server::MembersInput{0, {{options_.id, MemberChange::To::nobody}}}, sizeof(MemberChange)));
    stop_timer_.expires_after(leave_pause);
    stop_timer_.async_wait([this, deadline](const boost::system::error_code&) { leave(deadline); });
}

void Node::stop_when_idle(std::chrono::steady_clock::time_point deadline) {
    if (network_->idle() || std::chrono::steady_clock::now() >= deadline) {
        io_.stop();
        return;
    }
    stop_timer_.expires_after(stop_poll);
    stop_timer_.async_wait(
        [this, deadline](const boost::system::error_code&) { stop_when_idle(deadline); });
}

std::map<std::string, std::uint64_t> Node::gauges() const {
    std::map<std::string, std::uint64_t> gauges = network_->gauges();
    gauges.insert({{"log_tails_repaired", storage_.repaired_tails()},
                   {"inbox_bytes", inbox_.waiting_bytes()},
                   // There is no outbox; monitoring may still expect these two.
                   {"outbox_bytes", 0},
                   {"outbox_reply_bytes", 0},
                   {"log_queue_bytes", loop_->unwritten_bytes()}});
    return gauges;
}

std::string Node::status() const {
    return status_json(board_.read(),
                       trace_ ? trace_->incarnation() : 0,
                       metrics_,
                       network_->addresses(),
                       gauges());
}

/// Ends the process when not even one client could be served.
void fit_into_descriptors(Options& options) {
    const std::size_t descriptors = raise_descriptor_limit();
    const std::size_t clients =
        affordable_clients(options.max_clients, descriptors, options.peers.size());
    if (clients == 0) {
        fatal(exit_cannot_start,
              fmt::format("the system allows {} open files, too few for a node; raise the hard "
                          "limit (ulimit -Hn) to 1024 or more",
                          descriptors));
    }
    options.max_clients = clients;
}

[[nodiscard]] std::string with_remedy(const storage::Corruption& error, const Options& options) {
    return fmt::format(
        "{}/{}; this node neither votes nor acknowledges anything, because a log with missing "
        "entries could violate safety. Restore a copy of the directory that was taken after the "
        "node last stopped, or replace the node (raft-node admin --remove, then an empty directory "
        "and --join); do not just empty it: the other nodes continue "
        "without this one as long as they are a majority",
        options.data_directory,
        error.what());
}

[[nodiscard]] std::string with_remedy(const storage::LaterVersion& error, const Options& options) {
    return fmt::format(
        "{}/{}: it was written by a later raft-node, and this one does not know the format. "
        "Nothing "
        "is damaged or changed: start the later one",
        options.data_directory,
        error.what());
}

/// Ends the process, in words, when that is not possible.
[[nodiscard]] std::unique_ptr<Node> make_node(const Options& options,
                                              const MakeNetwork& make_network) {
    try {
        return std::make_unique<Node>(options, make_network);
    } catch (const storage::LaterVersion& error) {
        fatal(exit_disk, with_remedy(error, options));
    } catch (const storage::Corruption& error) {
        fatal(exit_disk, with_remedy(error, options));
    } catch (const storage::DiskError& error) {
        fatal(exit_disk, error.what());
    } catch (const std::exception& error) {
        fatal(exit_cannot_start, error.what());
    }
}

void run_on_sockets(Options options) {
    fit_into_descriptors(options);
    make_node(options, [](const Network::Parts& parts) {
        return std::make_unique<SocketNetwork>(parts);
    })->run();
}

void run_on_stdio(Options options) {
    std::optional<StdioStart> start = await_init();
    if (!start) {
        log_raw("stopped: the input ended before an init came\n");
        return;
    }
    try {
        become(*start, options);
    } catch (const std::exception& error) {
        fatal(exit_cannot_start, error.what());
    }
    const bool temporary_data = start->temporary_data;
    make_node(options, [&start](const Network::Parts& parts) {
        return std::make_unique<StdioNetwork>(parts, std::move(*start));
    })->run();
    if (temporary_data) {
        std::error_code ignored;
        std::filesystem::remove_all(options.data_directory, ignored);
    }
}

}  // namespace

int run_node(Options options) {
    // A peer that closes its end is an error code, not the end of this process.
    std::signal(SIGPIPE, SIG_IGN);
    if (options.server.core.seed == 0) {
        options.server.core.seed = drawn_seed();
    }
    // Never the same twice, whatever the seed: see StorageConfig.
    options.storage.salt_seed = drawn_seed();
    if (options.stdio) {
        run_on_stdio(std::move(options));
    } else {
        run_on_sockets(std::move(options));
    }
    return 0;
}

}  // namespace squall::raft::node
