// Registers on a log of commands (docs/reference/api/commands.md): clients' writes are appended,
// and take effect when the channel yields them. It runs under test as it is:
//
//     squall run --bin build/release/examples/commands_register --nodes 3
#include <condition_variable>
#include <cstdio>
#include <exception>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "raft/api/commands.hpp"
#include "raft/api/drawn.hpp"
#include "raft/api/examples/registers.hpp"
#include "raft/api/log_store.hpp"
#include "raft/api/maelstrom_members.hpp"
#include "raft/api/maelstrom_transport.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;
using api::examples::Registers;
using api::examples::Replicated;
using Kind = MaelstromNode::Kind;
using Request = MaelstromNode::Request;

class Service {
  public:
    Service(MaelstromNode& clients, api::commands::Commands commands)
        : clients_(clients),
          client_(std::move(commands.client)),
          committed_(std::move(commands.committed)),
          applier_([this] { apply_commands(); }),
          reader_([this] { answer_reads(); }) {}

    ~Service() {
        client_.stop();
        applier_.join();
        reader_.join();
    }

    Service(const Service&) = delete;
    Service& operator=(const Service&) = delete;

    void take(const Request& request) {
        if (request.kind == Kind::leader) {
            const Status status = client_.status();
            clients_.answer_leader(request, status.leader, status.term);
        } else if (request.kind == Kind::read) {
            const std::scoped_lock lock(mutex_);
            reads_.push_back(request);
            changed_.notify_all();
        } else {
            // An appended command may still be dropped. Its client is answered when it is not.
            if (!std::holds_alternative<api::commands::Appended>(
                    client_.append_cmd(Replicated{life_, request}.encode()))) {
                clients_.answer_error(request, MaelstromNode::Error::unavailable, "not the leader");
            }
        }
    }

  private:
    /// On a thread of its own. The registers are in memory only, so that a new life of this node
    /// begins with the first command.
    void apply_commands() {
        while (!committed_.ended()) {
            if (const auto delivery = committed_.next(std::chrono::hours(1))) {
                apply(Replicated::decode(delivery->bytes), delivery->position);
            }
        }
        const std::scoped_lock lock(mutex_);
        ended_ = true;
        changed_.notify_all();
    }

    void apply(const std::optional<Replicated>& command, Index position) {
        replica::Reply reply;
        {
            const std::scoped_lock lock(mutex_);
            if (command) {
                reply = command->apply_to(registers_);
            }
            applied_ = position;
        }
        changed_.notify_all();
        if (command && command->incarnation == life_) {
            api::examples::answer(clients_, command->request, reply);
        }
    }

    /// On another one, because it has to wait: for the leader, then for the registers to contain
    /// what was committed when the reads began. All reads that have come by then share that.
    void answer_reads() {
        std::unique_lock lock(mutex_);
        while (!ended_) {
            changed_.wait(lock, [this] { return ended_ || !reads_.empty(); });
            const std::vector<Request> reads = std::exchange(reads_, {});
            lock.unlock();
            const auto current = client_.current(std::chrono::seconds(1));
            lock.lock();
            const auto* index = std::get_if<Index>(&current);
            changed_.wait(lock, [&] { return ended_ || index == nullptr || applied_ >= *index; });
            for (const Request& read : reads) {
                if (index == nullptr || ended_) {
                    clients_.answer_error(read, MaelstromNode::Error::unavailable, "no leader");
                } else {
                    replica::Reply reply;
                    reply.value = registers_.query(read.key);
                    api::examples::answer(clients_, read, reply);
                }
            }
        }
    }

    MaelstromNode& clients_;
    const std::uint64_t life_ = api::drawn();  ///< Only who was asked answers, and only once.
    api::commands::Client client_;
    api::commands::Committed committed_;
    std::mutex mutex_;
    std::condition_variable changed_;
    Registers registers_;  ///< Under the mutex, as what follows.
    Index applied_ = 0;
    std::vector<Request> reads_;
    bool ended_ = false;
    std::thread applier_;
    std::thread reader_;
};

api::MembersView members_of(const api::commands::Client& client) {
    const Membership members = client.members();
    const Status status = client.status();
    // The status describes these members only if they did not change in between.
    const bool settled = status.members_committed && client.members() == members &&
                         !members.joint() && members.joining.empty() && members.leaving.empty();
    return {status.role == Role::leader, status.term, members, settled};
}

void serve(MaelstromNode& clients) {
    const CoreConfig core = api::core_config(clients.names());
    api::DiskLogStore log(api::data_directory(), core.id);
    api::MaelstromTransport transport(clients);
    api::commands::Commands commands = api::commands::run({core, log, transport});
    api::commands::Client client = commands.client;
    Service service(clients, std::move(commands));
    std::future<api::commands::MembersResponse> change;  // One at a time, off this thread.
    api::serve_members(
        clients,
        [&client] { return members_of(client); },
        [&](const std::vector<MemberChange>& changes) {
            if (!change.valid() || change.wait_for(Duration(0)) == std::future_status::ready) {
                change = std::async(std::launch::async, [&client, changes] {
                    return client.change_members(changes, std::chrono::milliseconds(200));
                });
            }
        });

    while (true) {
        MaelstromNode::Event event = clients.next(std::chrono::hours(1));
        if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
            transport.arrived(*message);
        } else if (const auto* request = std::get_if<Request>(&event)) {
            service.take(*request);
        } else if (std::holds_alternative<MaelstromNode::Ended>(event)) {
            return;
        }
    }
}

}  // namespace

int main() {
    try {
        MaelstromNode clients;
        serve(clients);
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return 1;
    }
}
