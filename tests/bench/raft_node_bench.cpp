// Throughput of a cluster of real raft-node processes with fsync and trace on: closed-loop
// connections to the leader, each with one request open. Prints operations per second and latency.
//
//   raft_node_bench [nodes=3] [connections=32] [seconds=5] [reads in percent=0] [value bytes=16]
//                   [0: at the leader, 1: reads at a follower] [megabytes stored before=0]
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <poll.h>
#include <sstream>
#include <string>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "tests/raft/node/test_client.hpp"

namespace {

using namespace squall::raft;
using namespace squall::raft::node;
using namespace squall::raft::node::test;
using Clock = std::chrono::steady_clock;

struct Load {
    NodeId nodes = 3;
    std::size_t connections = 32;
    std::chrono::seconds duration{5};
    std::uint64_t read_percent = 0;
    std::size_t value_bytes = 16;
    bool at_follower = false;
    std::size_t stored_megabytes = 0;
};

/// Processor time that the process has used so far.
[[nodiscard]] double cpu_seconds(pid_t pid) {
    std::ifstream file(fmt::format("/proc/{}/stat", pid));
    std::string text((std::istreambuf_iterator<char>(file)), {});
    std::istringstream fields(text.substr(text.rfind(')') + 2));
    std::string skipped;
    for (int i = 0; i < 11; ++i) {
        fields >> skipped;
    }
    double user = 0;
    double system = 0;
    fields >> user >> system;
    return (user + system) / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

/// One closed-loop client. Its first request is a write, so that reads return a value.
class Caller {
  public:
    Caller(const std::string& host, std::uint64_t number, const Load& load)
        : socket_(host, TestCluster::client_port), number_(number), load_(load) {
        std::string hello;
        append_frame(hello, encode(net::Hello{net::DiallerRole::client, 0, no_node, no_node}));
        static_cast<void>(socket_.send(hello));
    }

    void ask() {
        ++request_id_;
        server::ClientRequest request;
        request.request_id = request_id_;
        const std::string key = fmt::format("k{}", number_);
        if (request_id_ > 1 && request_id_ % 100 < load_.read_percent) {
            request.request = get(key);
            if (load_.at_follower) {
                request.request.operation = server::Operation::get_anywhere;
            }
        } else {
            request.request = put(key, std::string(load_.value_bytes, 'v'));
            request.request.session = number_ + 1;
            request.request.sequence = ++sequence_;
        }
        std::string bytes;
        append_frame(bytes, encode(request));
        static_cast<void>(socket_.send(bytes));
        asked_ = Clock::now();
    }

    /// Something came. False: the connection or the request failed.
    [[nodiscard]] bool receive(std::vector<double>& latencies_us) {
        const auto chunk = socket_.receive();
        if (!chunk) {
            return false;
        }
        reader_.feed(*chunk);
        while (const auto payload = reader_.next()) {
            const auto response = server::decode_response(*payload);
            if (!response || response->reply.status != server::ReplyStatus::ok) {
                return false;
            }
            latencies_us.push_back(
                std::chrono::duration<double, std::micro>(Clock::now() - asked_).count());
            ask();
        }
        return true;
    }

    [[nodiscard]] int descriptor() const { return socket_.descriptor(); }

  private:
    Socket socket_;
    FrameReader reader_{std::size_t{16} << 20U};
    std::uint64_t number_;
    const Load& load_;
    std::uint64_t request_id_ = 0;
    std::uint64_t sequence_ = 0;
    Clock::time_point asked_;
};

/// Fills the store with values that the measurement does not touch.
[[nodiscard]] bool fill_store(TestCluster& cluster, std::size_t megabytes) {
    const std::string value(100'000, 's');
    for (std::size_t i = 0; i < megabytes * 10; ++i) {
        if (!call_any(cluster, put(fmt::format("stored{}", i), value))) {
            return false;
        }
    }
    return true;
}

int run(const Load& load) {
    TestCluster cluster(load.nodes, {});
    cluster.start_all();
    const NodeId leader =
        fill_store(cluster, load.stored_megabytes) ? await_leader(cluster) : no_node;
    if (leader == no_node || !call_any(cluster, put("k", "v"))) {
        fmt::print("no leader\n");
        return 1;
    }
    if (load.at_follower && !eventually([&cluster] {
            return status_of(cluster, 1)->at("members").at("level") >= newest_level &&
                   status_of(cluster, 2)->at("members").at("level") >= newest_level &&
                   status_of(cluster, 3)->at("members").at("level") >= newest_level;
        })) {
        fmt::print("followers serve no reads\n");
        return 1;
    }
    std::vector<std::unique_ptr<Caller>> callers;
    std::vector<pollfd> waits;
    for (std::size_t i = 0; i < load.connections; ++i) {
        callers.push_back(std::make_unique<Caller>(
            cluster.host(load.at_follower ? leader % load.nodes + 1 : leader), i, load));
        waits.push_back({callers.back()->descriptor(), POLLIN, 0});
        callers.back()->ask();
    }
    std::vector<double> latencies;
    const auto begin = Clock::now();
    const double cpu_before = cpu_seconds(cluster.process(leader).pid());
    while (Clock::now() - begin < load.duration) {
        if (::poll(waits.data(), waits.size(), 1000) <= 0) {
            fmt::print("stuck\n");
            return 1;
        }
        for (std::size_t i = 0; i < waits.size(); ++i) {
            if (waits[i].revents != 0 && !callers[i]->receive(latencies)) {
                fmt::print("a request failed\n");
                return 1;
            }
        }
    }
    const double seconds = std::chrono::duration<double>(Clock::now() - begin).count();
    const double cpu = cpu_seconds(cluster.process(leader).pid()) - cpu_before;
    std::sort(latencies.begin(), latencies.end());
    const auto percentile = [&latencies](double share) {
        return latencies[static_cast<std::size_t>(share *
                                                  static_cast<double>(latencies.size() - 1))];
    };
    fmt::print(
        "{:.0f} ops/s  p50 {:.0f} us  p99 {:.0f} us  max {:.0f} us  leader {:.1f} us of "
        "processor time per operation\n",
        static_cast<double>(latencies.size()) / seconds,
        percentile(0.5),
        percentile(0.99),
        latencies.back(),
        1e6 * cpu / static_cast<double>(latencies.size()));
    fmt::print("{}\n", status_of(cluster, leader)->dump());
    return 0;
}

}  // namespace

int main(int argc, char** argv) {
    const auto argument = [&](int position, std::uint64_t fallback) {
        return argc > position ? std::strtoull(argv[position], nullptr, 10) : fallback;
    };
    Load load;
    load.nodes = static_cast<NodeId>(argument(1, 3));
    load.connections = argument(2, 32);
    load.duration = std::chrono::seconds(argument(3, 5));
    load.read_percent = argument(4, 0);
    load.value_bytes = argument(5, 16);
    load.at_follower = argument(6, 0) != 0;
    load.stored_megabytes = argument(7, 0);
    return run(load);
}
