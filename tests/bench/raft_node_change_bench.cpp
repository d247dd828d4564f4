// What a cluster of real raft-node processes with much state does to its clients when something
// changes: the longest wait while snapshots are made, how long a new node takes to become a voter,
// and how long a write waits after its leader was killed.
//
//   raft_node_change_bench [megabytes=100] [kills=50]
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <string>
#include <thread>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "tests/raft/node/test_client.hpp"

namespace {

using namespace squall::raft;
using namespace squall::raft::node::test;
using Clock = std::chrono::steady_clock;

constexpr std::size_t value_bytes = 1000;
constexpr NodeId newcomer = 4;

[[nodiscard]] double ms_since(Clock::time_point begin) {
    return std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
}

/// Writes through one connection until told to stop; each again until it is done.
class Writer {
  public:
    Writer(const TestCluster& cluster, std::uint64_t number, std::size_t keys)
        : cluster_(cluster), number_(number), keys_(keys), thread_([this] { run(); }) {}

    /// In milliseconds.
    std::vector<double> stop() {
        stopping_ = true;
        thread_.join();
        return latencies_;
    }

  private:
    void run() {
        TestClient client(cluster_.host(leader_of(cluster_)), TestCluster::client_port);
        for (std::uint64_t i = 0; !stopping_; ++i) {
            const auto begin = Clock::now();
            const auto reply = client.call(
                put(fmt::format("{}-{}", number_, i % keys_), std::string(value_bytes, 'v')));
            if (!reply || reply->status != server::ReplyStatus::ok) {
                return;
            }
            latencies_.push_back(ms_since(begin));
        }
    }

    const TestCluster& cluster_;
    std::uint64_t number_;
    std::size_t keys_;
    std::vector<double> latencies_;
    std::atomic<bool> stopping_ = false;
    std::thread thread_;
};

void fill(const TestCluster& cluster, std::size_t megabytes) {
    constexpr std::size_t writers = 64;
    const std::size_t keys = megabytes * 1'000'000 / value_bytes / writers;
    std::vector<std::thread> threads;
    const NodeId leader = leader_of(cluster);
    threads.reserve(writers);
    for (std::size_t writer = 0; writer < writers; ++writer) {
        threads.emplace_back([&cluster, leader, writer, keys] {
            TestClient client(cluster.host(leader), TestCluster::client_port);
            for (std::size_t i = 0; i < keys; ++i) {
                static_cast<void>(client.call(
                    put(fmt::format("{}-{}", writer, i), std::string(value_bytes, 'v'))));
            }
        });
    }
    for (std::thread& thread : threads) {
        thread.join();
    }
}

void measure_snapshots(const TestCluster& cluster) {
    std::vector<std::unique_ptr<Writer>> writers;
    const auto taken = [&cluster] {
        return status_of(cluster, leader_of(cluster))
            ->at("metrics")
            .at("snapshots_taken")
            .get<std::uint64_t>();
    };
    const std::uint64_t before = taken();
    writers.reserve(16);
    for (std::uint64_t i = 0; i < 16; ++i) {
        writers.push_back(std::make_unique<Writer>(cluster, i, 1000));
    }
    std::this_thread::sleep_for(std::chrono::seconds(10));
    std::vector<double> all;
    for (const auto& writer : writers) {
        const std::vector<double> own = writer->stop();
        all.insert(all.end(), own.begin(), own.end());
    }
    std::ranges::sort(all);
    fmt::print(
        "snapshots: {} taken meanwhile; of {} writes half took {:.1f} ms, 99.9 % {:.1f} ms, "
        "the longest {:.1f} ms\n",
        taken() - before,
        all.size(),
        all[all.size() / 2],
        all[all.size() * 999 / 1000],
        all.back());
}

void measure_join(TestCluster& cluster) {
    Writer load(cluster, 99, 1000);
    const auto begin = Clock::now();
    cluster.join(newcomer);
    const bool done = eventually([&cluster] {
        const auto status = status_of(cluster, leader_of(cluster));
        return status && status->at("members").at("voters").size() == newcomer &&
               status->at("members").at("settled").get<bool>();
    });
    const double took = ms_since(begin);
    const std::vector<double> waits = load.stop();
    fmt::print("join: {} after {:.1f} s; writes meanwhile: {}, the longest took {:.1f} ms\n",
               done ? "a voter" : "NO VOTER",
               took / 1000,
               waits.size(),
               *std::ranges::max_element(waits));
}

void measure_kills(TestCluster& cluster, std::size_t kills) {
    std::vector<double> waits;
    for (std::size_t i = 0; i < kills; ++i) {
        const NodeId leader = await_leader(cluster);
        cluster.kill(leader);
        const auto begin = Clock::now();
        static_cast<void>(call_any(cluster, put("k", "v")));
        waits.push_back(ms_since(begin));
        cluster.start(leader);
        static_cast<void>(await_leader(cluster));
    }
    std::ranges::sort(waits);
    fmt::print(
        "leader killed {} times: the next write was done after {:.0f} ms (median), {:.0f} ms "
        "(99 %), {:.0f} ms (longest)\n",
        kills,
        waits[waits.size() / 2],
        waits[waits.size() * 99 / 100],
        waits.back());
}

}  // namespace

int main(int argc, char** argv) {
    const auto argument = [&](int position, std::uint64_t fallback) {
        return argc > position ? std::strtoull(argv[position], nullptr, 10) : fallback;
    };
    {
        TestCluster cluster(3, {});
        cluster.start_all();
        if (await_leader(cluster) == no_node || !call_any(cluster, put("k", "v"))) {
            fmt::print("no leader\n");
            return 1;
        }
        fill(cluster, argument(1, 100));
        measure_snapshots(cluster);
        measure_join(cluster);
    }
    TestCluster cluster(3, {});
    cluster.start_all();
    measure_kills(cluster, argument(2, 50));
    return 0;
}
