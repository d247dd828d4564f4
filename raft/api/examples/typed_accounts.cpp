// Accounts with typed commands and responses, on three nodes in one process
// (docs/reference/api/typed.md). Every run prints the same.
#include <deque>
#include <exception>
#include <iostream>
#include <map>
#include <string>

#include "raft/api/memory_network.hpp"
#include "raft/api/typed.hpp"

namespace {

using namespace squall::raft;

struct Deposit {
    std::string account;
    int amount = 0;
    NLOHMANN_DEFINE_TYPE_INTRUSIVE(Deposit, account, amount)
};

struct Accounts {
    using Command = Deposit;
    using Response = long;
    using Query = std::string;
    using QueryResponse = long;

    long apply(const Deposit& deposit) { return balances[deposit.account] += deposit.amount; }

    [[nodiscard]] long query(const std::string& account) const {
        return balances.contains(account) ? balances.at(account) : 0;
    }

    std::map<std::string, long> balances;
    NLOHMANN_DEFINE_TYPE_INTRUSIVE(Accounts, balances)
};

void run() {
    api::MemoryNetwork network;
    std::deque<api::MemoryLogStore> logs;
    std::deque<api::Node> nodes;
    for (const NodeId id : {1U, 2U, 3U}) {
        replica::ReplicaConfig config;
        config.core.id = id;
        config.core.voters = {1, 2, 3};
        api::LogStore& log = logs.emplace_back();
        nodes.emplace_back(api::NodeParts{config, log, network.at(id), api::make_typed<Accounts>});
    }

    const api::TypedClient<Accounts> client(nodes[0]);
    client.submit({"ann", 42}).wait();
    std::cout << client.query("ann").get().value.value_or(-1) << "\n";
}

}  // namespace

int main() {
    try {
        run();
    } catch (const std::exception& error) {
        std::cerr << error.what() << "\n";
        return 1;
    }
}
