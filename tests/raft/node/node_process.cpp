#include "tests/raft/node/node_process.hpp"

#include <arpa/inet.h>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <iterator>
#include <signal.h>
#include <stdexcept>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include <fmt/format.h>

namespace squall::raft::node::test {

bool eventually(const std::function<bool()>& holds) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (!holds()) {
        if (std::chrono::steady_clock::now() > deadline) {
            return false;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return true;
}

std::vector<std::string> steady_leader(std::vector<std::string> arguments) {
    arguments.insert(arguments.end(), {"--election-min-ms", "2000", "--election-max-ms", "3000"});
    return arguments;
}

TemporaryDirectory::TemporaryDirectory() {
    std::string name = (std::filesystem::temp_directory_path() / "raft-node-XXXXXX").string();
    if (::mkdtemp(name.data()) == nullptr) {
        throw std::runtime_error("cannot make " + name);
    }
    path_ = name;
}

TemporaryDirectory::~TemporaryDirectory() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
}

NodeProcess::NodeProcess(const std::vector<std::string>& arguments,
                         std::filesystem::path stderr_file,
                         std::size_t max_descriptors,
                         const Surroundings& surroundings)
    : stderr_file_(std::move(stderr_file)) {
    std::vector<std::string> texts{surroundings.program.empty() ? RAFT_NODE_PROGRAM
                                                                : surroundings.program};
    texts.insert(texts.end(), arguments.begin(), arguments.end());
    std::vector<char*> argv;
    for (std::string& text : texts) {
        argv.push_back(text.data());
    }
    argv.push_back(nullptr);
    pid_ = ::fork();
    if (pid_ < 0) {
        throw std::runtime_error("cannot fork");
    }
    if (pid_ == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        const int file = ::open(stderr_file_.c_str(), O_CREAT | O_WRONLY | O_APPEND, 0644);
        ::dup2(file, STDERR_FILENO);
        if (surroundings.input >= 0) {
            ::dup2(surroundings.input, STDIN_FILENO);
        }
        if (surroundings.output >= 0) {
            ::dup2(surroundings.output, STDOUT_FILENO);
        }
        for (const auto& [name, value] : surroundings.environment) {
            ::setenv(name.c_str(), value.c_str(), 1);
        }
        const rlimit limit{max_descriptors, max_descriptors};
        if (max_descriptors != 0 && ::setrlimit(RLIMIT_NOFILE, &limit) != 0) {
            ::_exit(126);
        }
        ::execv(argv.front(), argv.data());
        ::_exit(127);
    }
}

NodeProcess::~NodeProcess() {
    if (!status_) {
        signal(SIGKILL);
        ::waitpid(pid_, nullptr, 0);
    }
}

void NodeProcess::signal(int number) const {
    if (!status_) {
        ::kill(pid_, number);
    }
}

bool NodeProcess::running() {
    int status = 0;
    if (!status_ && ::waitpid(pid_, &status, WNOHANG) == pid_) {
        status_ = status;
    }
    return !status_;
}

std::optional<int> NodeProcess::wait() {
    static_cast<void>(eventually([this] { return !running(); }));
    return status_;
}

std::string NodeProcess::stderr_text() const {
    std::ifstream file(stderr_file_);
    return {std::istreambuf_iterator<char>(file), {}};
}

TestCluster::TestCluster(NodeId nodes, std::vector<std::string> extra_arguments)
    : nodes_(nodes), extra_arguments_(std::move(extra_arguments)) {
    // Squall's runs reserve their subnets at the same address, so no two clusters share one.
    claim_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    for (int i = 0; i < 250; ++i) {
        const int number = ::getpid() + i;
        prefix_ = fmt::format("127.{}.{}.", 1 + number / 250 % 250, 1 + number % 250);
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(peer_port);
        ::inet_pton(AF_INET, host(254).c_str(), &address.sin_addr);
        if (::bind(claim_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0) {
            return;
        }
    }
    ::close(claim_);
    throw std::runtime_error(fmt::format("port {} is taken on every loopback subnet", peer_port));
}

TestCluster::~TestCluster() {
    processes_.clear();
    ::close(claim_);
}

std::string TestCluster::host(NodeId id) const {
    return prefix_ + std::to_string(id);
}

std::filesystem::path TestCluster::data_directory(NodeId id) const {
    return directory_.path() / ("data-" + std::to_string(id));
}

std::filesystem::path TestCluster::trace_directory(NodeId id) const {
    return directory_.path() / ("trace-" + std::to_string(id));
}

std::vector<std::string> TestCluster::arguments(NodeId id) const {
    std::string peers;
    for (NodeId peer = 1; peer <= nodes_; ++peer) {
        peers += fmt::format("{}{}={}:{}", peer == 1 ? "" : ",", peer, host(peer), peer_port);
    }
    std::vector<std::string> arguments = places(id);
    arguments.insert(arguments.end(), {"--peers", peers});
    return arguments;
}

std::vector<std::string> TestCluster::places(NodeId id) const {
    std::vector<std::string> arguments{"--id",
                                       std::to_string(id),
                                       "--listen-peer",
                                       fmt::format("{}:{}", host(id), peer_port),
                                       "--listen-client",
                                       fmt::format("{}:{}", host(id), client_port),
                                       "--data",
                                       data_directory(id).string(),
                                       "--trace",
                                       trace_directory(id).string()};
    arguments.insert(arguments.end(), extra_arguments_.begin(), extra_arguments_.end());
    return arguments;
}

void TestCluster::run(NodeId id, const std::vector<std::string>& arguments) {
    processes_[id].reset();
    processes_[id] =
        std::make_unique<NodeProcess>(arguments,
                                      directory_.path() / ("stderr-" + std::to_string(id)),
                                      0,
                                      NodeProcess::Surroundings{{}, -1, -1, programs_[id]});
}

void TestCluster::start(NodeId id, const std::vector<std::string>& more) {
    std::vector<std::string> all = arguments(id);
    all.insert(all.end(), more.begin(), more.end());
    run(id, all);
}

void TestCluster::join(NodeId id) {
    std::string members;
    for (NodeId member = 1; member <= nodes_; ++member) {
        members += fmt::format("{}{}:{}", member == 1 ? "" : ",", host(member), client_port);
    }
    std::vector<std::string> all = places(id);
    all.insert(all.end(), {"--join", members});
    run(id, all);
}

std::vector<NodeId> TestCluster::all_nodes() const {
    std::vector<NodeId> ids;
    for (NodeId id = 1; id <= nodes_; ++id) {
        ids.push_back(id);
    }
    for (const auto& [id, process] : processes_) {
        if (id > nodes_) {
            ids.push_back(id);
        }
    }
    return ids;
}

void TestCluster::start_all() {
    for (NodeId id = 1; id <= nodes_; ++id) {
        start(id);
    }
}

void TestCluster::kill(NodeId id) {
    processes_.at(id).reset();
}

}  // namespace squall::raft::node::test
