// A replicated service on `Raft`. It runs under test as it is:
//
//     squall run --bin build/release/examples/raft_service --nodes 3
//
// Squall carries messages between the nodes. `Calls` is the RPC library here: it gives each call a
// number, by which the reply finds it.
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <exception>
#include <future>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "raft/api/examples/registers.hpp"
#include "raft/api/maelstrom_members.hpp"
#include "raft/api/raft.hpp"
#include "raft/bytes.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;
using api::Raft;

enum class Procedure : std::uint8_t { reply, append_entries, vote, install_snapshot };

struct Call {
    Procedure procedure;
    std::uint64_t number;
    std::string bytes;
};

std::string encode(const Call& call) {
    std::string message(1, static_cast<char>(call.procedure));
    put(message, call.number);
    return message + call.bytes;
}

Call decode(const std::string& message) {
    ByteReader reader(message);
    const auto procedure = static_cast<Procedure>(reader.get<std::uint8_t>());
    const auto number = reader.get<std::uint64_t>();
    return {procedure, number, std::string(reader.rest())};
}

class Calls final : public api::RaftNetwork {
  public:
    explicit Calls(MaelstromNode& node) : node_(node) {}

    std::optional<std::string> append_entries(NodeId to, const std::string& request) override {
        return call(to, Procedure::append_entries, request);
    }

    std::optional<std::string> vote(NodeId to, const std::string& request) override {
        return call(to, Procedure::vote, request);
    }

    std::optional<std::string> install_snapshot(NodeId to, const std::string& request) override {
        return call(to, Procedure::install_snapshot, request);
    }

    void replied(const Call& reply) {
        const std::scoped_lock lock(mutex_);
        if (auto waiting = waiting_.extract(reply.number)) {
            waiting.mapped().set_value(reply.bytes);
        }
    }

  private:
    std::optional<std::string> call(NodeId to, Procedure procedure, const std::string& request) {
        std::unique_lock lock(mutex_);
        const std::uint64_t number = ++last_;
        std::future<std::string> reply = waiting_[number].get_future();
        lock.unlock();
        node_.send(to, encode({procedure, number, request}));
        const bool replied =
            reply.wait_for(std::chrono::milliseconds(200)) == std::future_status::ready;
        lock.lock();
        waiting_.erase(number);
        return replied ? std::optional(reply.get()) : std::nullopt;
    }

    MaelstromNode& node_;
    std::mutex mutex_;
    std::map<std::uint64_t, std::promise<std::string>> waiting_;
    std::uint64_t last_ = 0;
};

void serve_node(MaelstromNode& node, Raft& raft, NodeId from, const Call& call) {
    std::optional<std::string> reply;
    if (call.procedure == Procedure::append_entries) {
        reply = raft.handle_append_entries(from, call.bytes);
    } else if (call.procedure == Procedure::vote) {
        reply = raft.handle_vote(from, call.bytes);
    } else if (call.procedure == Procedure::install_snapshot) {
        reply = raft.handle_install_snapshot(from, call.bytes);
    }
    if (reply) {
        node.send(from, encode({Procedure::reply, call.number, *reply}));
    }
}

void serve_client(MaelstromNode& node, Raft& raft, const MaelstromNode::Request& request) {
    const auto answer = [&node, request](const replica::Reply& reply) {
        api::examples::answer(node, request, reply);
    };
    if (request.kind == MaelstromNode::Kind::leader) {
        const api::Metrics now = raft.metrics();
        node.answer_leader(request, now.leader, now.term);
    } else if (request.kind == MaelstromNode::Kind::read) {
        raft.client_read(request.key, answer);
    } else {
        raft.client_write(api::examples::Registers::command_of(request), answer);
    }
}

/// Takes one step towards `changes`, which Squall repeats until they are done. `Raft` changes the
/// set of voters and adds learners, so a voter is demoted by leaving first, and a learner leaves as
/// a voter.
void change_members(Raft& raft, const std::vector<MemberChange>& changes) {
    constexpr auto timeout = std::chrono::milliseconds(200);
    const Membership now = raft.metrics().membership;
    std::set<NodeId> voters(now.voters.begin(), now.voters.end());
    voters.insert(now.joining.begin(), now.joining.end());
    std::erase_if(voters, [&now](NodeId id) { return std::ranges::count(now.leaving, id) != 0; });
    for (const MemberChange& change : changes) {
        if (change.to == MemberChange::To::leader) {
            return;
        }
        const bool learner = std::ranges::count(now.learners, change.node) != 0;
        if (change.to == MemberChange::To::voter ||
            (learner && change.to == MemberChange::To::nobody)) {
            voters.insert(change.node);
        } else if (voters.erase(change.node) == 0 && change.to == MemberChange::To::learner) {
            static_cast<void>(raft.add_learner(change.node, "", timeout));
        }
    }
    static_cast<void>(raft.change_membership(voters, timeout));
}

/// What runs beside the thread that reads the input. The handlers of calls wait for the disk.
class Tasks {
  public:
    template <class Task>
    void start(Task task) {
        std::erase_if(tasks_, [](const std::future<void>& one) {
            return one.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
        });
        tasks_.push_back(std::async(std::launch::async, std::move(task)));
    }

  private:
    std::vector<std::future<void>> tasks_;
};

void serve(MaelstromNode& node) {
    Calls calls(node);
    api::DiskLogStore log(api::data_directory(), node.names().id);
    replica::ReplicaConfig config;
    config.core = api::core_config(node.names());
    Raft raft(node.names().id, config, calls, log, api::examples::make_registers);
    std::atomic<bool> changing = false;
    Tasks tasks;
    if (!node.names().joins) {
        tasks.start([&] { raft.initialize(node.names().everybody); });
    }
    api::serve_members(
        node,
        [&raft] {
            const api::Metrics now = raft.metrics();
            return api::MembersView{
                now.state == Role::leader, now.term, now.membership, now.settled};
        },
        [&](const std::vector<MemberChange>& changes) {
            if (!changing.exchange(true)) {
                tasks.start([&raft, &changing, changes] {
                    change_members(raft, changes);
                    changing = false;
                });
            }
        });

    while (true) {
        const MaelstromNode::Event event = node.next(std::chrono::hours(1));
        if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
            const Call call = decode(message->bytes);
            if (call.procedure == Procedure::reply) {
                calls.replied(call);
                continue;
            }
            const NodeId from = message->from;
            tasks.start([&node, &raft, from, call] { serve_node(node, raft, from, call); });
        } else if (const auto* request = std::get_if<MaelstromNode::Request>(&event)) {
            serve_client(node, raft, *request);
        } else if (std::holds_alternative<MaelstromNode::Ended>(event)) {
            return;
        }
    }
}

}  // namespace

int main() {
    try {
        MaelstromNode node;
        serve(node);
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return 1;
    }
}
