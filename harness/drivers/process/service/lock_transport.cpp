#include "harness/drivers/process/service/lock_transport.hpp"

#include "harness/systems/services/answer_text.hpp"

namespace squall::harness::process {

namespace {

/// Whether the client cannot know what became of its request.
[[nodiscard]] bool stays_open(const ServiceTransport::Outcome& outcome) {
    const auto* reply = std::get_if<NodeReply>(&outcome);
    return std::holds_alternative<ServiceTransport::Lost>(outcome) ||
           (reply != nullptr && reply->status == NodeReply::Status::unknown);
}

}  // namespace

LockTransport::LockTransport(LockSession::Place place,
                             std::map<NodeId, Endpoint> nodes,
                             std::unique_ptr<ServiceTransport> others)
    : place_(place), nodes_(std::move(nodes)), others_(std::move(others)) {}

LockTransport::~LockTransport() {
    for (const auto& [name, lock] : locks_) {
        lock->close();
    }
}

void LockTransport::ask(ClientId client,
                        NodeId node,
                        const workloads::Request& request,
                        Done done) {
    const bool acquires = request.function == "acquire";
    const bool lock = acquires || request.function == "release";
    asks_for_locks_[client] = lock;
    if (!lock) {
        others_->ask(client, node, request, std::move(done));
        return;
    }
    const auto heard = [this, client, acquires, key = request.key, done = std::move(done)](
                           const Outcome& outcome) {
        const auto* reply = std::get_if<NodeReply>(&outcome);
        if (stays_open(outcome)) {
            retire(client);
        } else if (const bool ok = reply != nullptr && reply->status == NodeReply::Status::ok;
                   acquires != ok) {
            // Refused or released, the client has no lock and renews nothing.
            if (const auto found = locks_.find({client, key}); found != locks_.end()) {
                found->second->close();
                locks_.erase(found);
            }
        }
        done(outcome);
    };
    if (acquires) {
        acquire(client, node, request, heard);
    } else {
        release(client, node, request, heard);
    }
}

void LockTransport::acquire(ClientId client,
                            NodeId node,
                            const workloads::Request& request,
                            const Done& done) {
    auto& lock = locks_[{client, request.key}];
    if (lock) {
        lock->close();
    }
    lock = std::make_shared<LockSession>(place_, nodes_.at(node), request);
    lock->acquire(done);
}

void LockTransport::release(ClientId client,
                            NodeId node,
                            const workloads::Request& request,
                            Done done) {
    const auto found = locks_.find({client, request.key});
    if (found == locks_.end()) {
        place_.runtime.call_later(
            {}, [done = std::move(done)] { done(services::refusal("not-held")); });
        return;
    }
    found->second->release(nodes_.at(node), std::move(done));
}

void LockTransport::drop(ClientId client, NodeId node) {
    const auto asked = asks_for_locks_.find(client);
    if (asked != asks_for_locks_.end() && asked->second) {
        retire(client);
    } else {
        others_->drop(client, node);
    }
}

void LockTransport::retire(ClientId client) {
    asks_for_locks_.erase(client);
    for (auto lock = locks_.lower_bound({client, std::string()});
         lock != locks_.end() && lock->first.first == client;) {
        lock->second->close();
        lock = locks_.erase(lock);
    }
}

}  // namespace squall::harness::process
