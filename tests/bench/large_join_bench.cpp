// A fourth node joins three that hold a large streamed state and are under load. Each node is a
// process with a DiskLogStore and a TcpTransport on loopback.
//
//     large_join_bench EMPTY_DIRECTORY [MIB]
//
// Prints the elections during the join, and each process's peak memory beyond the state. Exits with
// 1 if there was an election, that memory reached 100 MB, or the states differ.
#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <deque>
#include <stdexcept>
#include <string>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include <fmt/format.h>

#include "raft/api/node.hpp"
#include "raft/api/tcp_transport.hpp"
#include "tests/raft/api/block_store.hpp"

namespace {

using namespace squall::raft;
using Clock = std::chrono::steady_clock;

constexpr NodeId joiner = 4;
constexpr std::size_t clients = 32;

/// Shared by the processes, and indexed by node id.
struct Board {
    std::array<std::atomic<int>, joiner + 1> ports{};
    std::array<std::atomic<std::uint64_t>, joiner + 1> digests{};
    std::atomic<bool> joined = false;
};

void await(const std::function<bool()>& condition) {
    const auto deadline = Clock::now() + std::chrono::minutes(5);
    while (!condition()) {
        if (Clock::now() > deadline) {
            throw std::runtime_error("no progress for five minutes");
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
}

std::string address_of(const Board& board, NodeId id) {
    await([&] { return board.ports.at(id) != 0; });
    return fmt::format("127.0.0.1:{}", board.ports.at(id).load());
}

void add_voter(api::Node& node, const Board& board, NodeId id) {
    const MemberChange change{id, MemberChange::To::voter, address_of(board, id)};
    await([&] { return node.change_members({change}).get().status == replica::ReplyStatus::ok; });
    await([&] {
        const api::NodeStatus status = node.status();
        return status.settled && std::ranges::count(status.members.voters, id) == 1;
    });
}

struct Load {
    std::atomic<std::uint64_t> writes = 0;
    std::atomic<std::uint64_t> errors = 0;
    std::atomic<double> longest_ms = 0;
};

void write_until_stopped(const std::stop_token& stop, api::Node& node, Load& load) {
    std::deque<std::pair<Clock::time_point, std::future<replica::Reply>>> open;
    while (!stop.stop_requested()) {
        while (open.size() < clients) {
            open.emplace_back(Clock::now(), node.submit(std::string(256, 'x')));
        }
        ++(open.front().second.get().status == replica::ReplyStatus::ok ? load.writes
                                                                        : load.errors);
        const std::chrono::duration<double, std::milli> took = Clock::now() - open.front().first;
        load.longest_ms = std::max(load.longest_ms.load(), took.count());
        open.pop_front();
    }
}

/// Node 1 founds the cluster and generates the load. False: an election or a failed write.
bool drive(api::Node& node, const Board& board, std::size_t blocks) {
    for (NodeId id = 1; id < joiner; ++id) {
        add_voter(node, board, id);
    }
    for (std::size_t i = 0; i < blocks; ++i) {
        static_cast<void>(node.submit("grow").get());
    }
    const Index filled = node.status().core.last;
    Load load;
    const std::jthread writer(write_until_stopped, std::ref(node), std::ref(load));
    await([&] { return node.status().core.base > filled; });

    const Term term = node.status().core.term;
    const std::uint64_t writes = load.writes;
    load.longest_ms = 0;
    const auto start = Clock::now();
    add_voter(node, board, joiner);
    const std::chrono::duration<double> took = Clock::now() - start;
    const Term elections = node.status().core.term - term;
    fmt::print(
        "joined in {:.1f} s; {} elections; {:.0f} writes/s, {} failed, the longest {:.0f} ms\n",
        took.count(),
        elections,
        static_cast<double>(load.writes - writes) / took.count(),
        load.errors.load(),
        load.longest_ms.load());
    return elections == 0 && load.errors == 0;
}

bool run_node(NodeId id, const std::string& directory, std::size_t mib, Board& board) {
    api::DiskLogStore log(fmt::format("{}/{}", directory, id), id);
    std::map<NodeId, std::string> peers;
    if (id != 1) {
        peers.emplace(1, address_of(board, 1));
    }
    api::TcpTransport transport(id, "127.0.0.1:0", peers);
    const std::string address = transport.address();
    board.ports.at(id) = std::stoi(address.substr(address.rfind(':') + 1));
    replica::ReplicaConfig config;
    config.core.id = id;
    config.core.voters = id == 1 ? std::vector<NodeId>{1} : std::vector<NodeId>{};
    api::Node node({config, log, transport, [] { return std::make_unique<api::BlockStore>(); }});

    bool good = true;
    if (id == 1) {
        good = drive(node, board, (mib << 20U) / api::BlockStore::block_bytes);
        board.joined = true;
    }
    await([&] { return board.joined.load(); });
    const std::string digest = node.query("digest").get().value.value_or(std::to_string(id));
    board.digests.at(id) = std::hash<std::string>()(digest) | 1U;
    await([&] {
        return std::ranges::count_if(board.digests, [](const auto& one) { return one == 0; }) == 1;
    });
    node.stop();

    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-union-access)
    const double peak = static_cast<double>(usage.ru_maxrss) * 1024;
    const double extra_mb = (peak - static_cast<double>(mib << 20U)) / 1e6;
    const bool equal = board.digests.at(id) == board.digests.at(1);
    fmt::print("node {}: {:.0f} MB beyond the state; {} state\n",
               id,
               extra_mb,
               equal ? "equal" : "DIFFERENT");
    return good && equal && extra_mb < 100;
}

int run_process(NodeId id, const std::vector<std::string>& arguments, Board& board) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // NOLINT(cppcoreguidelines-pro-type-vararg)
    try {
        const std::size_t mib = arguments.size() > 1 ? std::stoul(arguments[1]) : 1024;
        return run_node(id, arguments[0], mib, board) ? 0 : 1;
    } catch (const std::exception& error) {
        fmt::print(stderr, "node {}: {}\n", id, error.what());
        return 1;
    }
}

}  // namespace

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape)
    const std::vector<std::string> arguments(argv + 1, argv + argc);
    void* const memory =
        ::mmap(nullptr, sizeof(Board), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (arguments.empty() || memory == MAP_FAILED) {
        fmt::print(stderr, "usage: large_join_bench EMPTY_DIRECTORY [MIB]\n");
        return 2;
    }
    Board& board = *new (memory) Board;
    for (NodeId id = 1; id <= joiner; ++id) {
        if (::fork() == 0) {
            return run_process(id, arguments, board);
        }
    }
    int result = 0;
    for (int status = 0; ::wait(&status) > 0;) {
        result = status == 0 ? result : 1;
    }
    return result;
}
