#include "raft/api/incarnation.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <variant>

#include <fmt/format.h>

#include "raft/api/log_store.hpp"
#include "raft/api/mailbox_link.hpp"
#include "raft/membership.hpp"

namespace squall::raft::api {

namespace {

[[nodiscard]] TcpOptions network_of(const MemberParts& parts) {
    TcpOptions network = parts.network;
    if (!network.logger) {
        network.logger = parts.logger;
    }
    return network;
}

}  // namespace

Incarnation::Incarnation(MemberParts parts, NodeId id, const std::map<NodeId, std::string>& peers)
    : parts_(std::move(parts)),
      id_(id),
      tcp_(id, parts_.listen, peers, parts_.cluster, network_of(parts_)) {
    tcp_.answer_questions([this](const std::string& bytes, const TcpTransport::Reply& reply) {
        respond_to(bytes, [reply](const AdmissionReply& response) { reply(encode(response)); });
    });
}

Incarnation::~Incarnation() {
    end();
}

void Incarnation::begin(Start how) {
    if (parts_.directory.empty()) {
        log_ = std::make_unique<MemoryLogStore>();
    } else {
        if (how != Start::resume) {
            clear_directory(parts_.directory, true);
        }
        log_ = std::make_unique<DiskLogStore>(parts_.directory, id_);
    }
    holds_ = inspect_directory(parts_.directory);
    founding_ = how == Start::lead;
    NodeParts node{parts_.config, *log_, *this, parts_.make_state_machine};
    node.config.core.id = id_;
    node.config.core.replaced = !founding_;
    node.config.core.voters = founding_ ? std::vector{id_} : std::vector<NodeId>{};
    node.on_status = [this](const NodeStatus& status) { on_status(status); };
    node.logger = parts_.logger;
    node.request_timeout = std::min(parts_.request_timeout,
                                    std::chrono::floor<std::chrono::milliseconds>(Duration::max()));
    node_ = std::make_unique<Node>(std::move(node));
}

void Incarnation::serve() {
    const std::scoped_lock lock(directory_mutex_);
    if (founding_) {
        mark_directory(parts_.directory, DirectoryHolds::member);
        holds_ = DirectoryHolds::member;
        founding_ = false;
    }
    serving_ = true;
}

void Incarnation::end(bool discard) {
    if (node_ != nullptr) {
        node_->stop();
    }
    stop();
    if (on_node_thread()) {
        return;
    }
    node_thread_ = std::thread::id();  // A later thread may get the same id.
    const std::scoped_lock lock(directory_mutex_);
    if (log_ != nullptr && !parts_.directory.empty() &&
        (discard || holds_ == DirectoryHolds::nothing)) {
        try {
            mark_directory(parts_.directory, DirectoryHolds::nothing);
            log_ = nullptr;
            clear_directory(parts_.directory, false);
        } catch (const std::runtime_error& error) {
            report(parts_.logger,
                   LogLevel::warning,
                   fmt::format("cannot delete the log of a failed start: {}", error.what()));
        }
    }
    log_ = nullptr;
}

void Incarnation::await_change(std::chrono::milliseconds timeout) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, timeout);
}

bool Incarnation::votes(const NodeStatus& status) const {
    const auto disk = status.members.disks.find(id_);
    const std::scoped_lock lock(mutex_);
    return !status.members.joint() && std::ranges::binary_search(status.members.voters, id_) &&
           disk != status.members.disks.end() && std::ranges::count(disks_, disk->second) != 0;
}

Incarnation::Position Incarnation::position(const NodeStatus& status) const {
    const std::scoped_lock lock(mutex_);
    return {status.core.durable, status.core.applied, received_.first, received_.second};
}

bool Incarnation::installs_snapshot(const NodeStatus& status) const {
    const std::scoped_lock lock(mutex_);
    return received_all_ && status.core.applied < received_.first;
}

// ---- as the node's transport

void Incarnation::start(Receive receive) {
    tcp_.start([this, receive = std::move(receive)](Envelope envelope) {
        if (const auto* chunk = std::get_if<SnapshotChunk>(&envelope.message)) {
            const std::pair reached(chunk->last.index, chunk->offset + chunk->data.size());
            const std::scoped_lock lock(mutex_);
            if (received_ < reached) {
                received_ = reached;
                received_all_ = reached.second == chunk->total;
            }
        }
        receive(std::move(envelope));
    });
}

void Incarnation::send(const Envelope& message) {
    tcp_.send(message);
}

void Incarnation::stop() {
    tcp_.stop();
}

void Incarnation::know_disk(DiskId disk) {
    know_disks({disk});
}

bool Incarnation::know_disks(const std::vector<DiskId>& disks) {
    const bool accepted = tcp_.know_disks(disks);
    const std::scoped_lock lock(mutex_);
    disks_ = disks;
    return accepted;
}

void Incarnation::know(const Membership& members) {
    tcp_.know(members);
}

/// The node reports a membership before it acknowledges its entry. So the directory holds a member
/// before the cluster can count on it.
void Incarnation::on_status(const NodeStatus& status) {
    node_thread_ = std::this_thread::get_id();
    changed_.notify_all();
    const std::scoped_lock lock(directory_mutex_);
    if (founding_ || status.stopped) {
        return;
    }
    DirectoryHolds holds = holds_;
    if (std::ranges::binary_search(receivers(status.members), id_)) {
        holds = DirectoryHolds::member;
    } else if (holds_ == DirectoryHolds::member && shows_removal(status, id_)) {
        holds = DirectoryHolds::former_member;
    }
    if (holds != holds_) {
        mark_directory(parts_.directory, holds);
        holds_ = holds;
    }
}

// ---- admission requests, on the transport's thread

void Incarnation::respond_to(const std::string& bytes, const Respond& respond) {
    const std::optional<AdmissionRequest> request = decode_admission_request(bytes);
    if (!request) {
        respond({AdmissionVerdict::refused, "the request is malformed"});
    } else if (!serving_) {
        respond({AdmissionVerdict::later, "the member is still starting"});
    } else if (request->kind == AdmissionKind::leader) {
        respond(name_leader());
    } else {
        change_members(*request, respond);
    }
}

AdmissionReply Incarnation::name_leader() const {
    const NodeStatus status = node_->status();
    std::map<NodeId, std::string> addresses = status.members.addresses;
    if (addresses.contains(id_)) {
        addresses[id_] = tcp_.address();
    }
    if (!addresses.contains(status.core.leader) || shows_removal(status, id_)) {
        return {AdmissionVerdict::later, "the cluster has no leader", no_node, addresses};
    }
    return {AdmissionVerdict::done, "", status.core.leader, addresses};
}

void Incarnation::change_members(const AdmissionRequest& request, const Respond& respond) {
    const NodeId id = request.id;
    const bool forgets = request.kind == AdmissionKind::forget;
    const Membership members = node_->status().members;
    const auto known = members.addresses.find(id);
    if (forgets && known != members.addresses.end() && known->second != request.address &&
        (id == id_ || tcp_.reachable().contains(id))) {
        const std::string reason =
            fmt::format("node {} is up at {}; choose another id", id, known->second);
        report(parts_.logger, LogLevel::warning, "refused a join: " + reason);
        respond({AdmissionVerdict::refused, reason});
        return;
    }
    const MemberChange change{
        id, forgets ? MemberChange::To::nobody : MemberChange::To::voter, request.address};
    node_->change_members({change}, [this, id, forgets, respond](const replica::Reply& reply) {
        if (reply.status == replica::ReplyStatus::malformed) {
            respond({AdmissionVerdict::refused, reply.message});
        } else if (reply.status != replica::ReplyStatus::ok) {
            respond({AdmissionVerdict::later,
                     reply.message.empty() ? "the cluster has no leader" : reply.message});
        } else if (forgets && !shows_removal(node_->status(), id)) {
            respond({AdmissionVerdict::later, "its previous incarnation is still a member"});
        } else {
            respond({AdmissionVerdict::done});
        }
    });
}

}  // namespace squall::raft::api
