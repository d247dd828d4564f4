// One run of a Member: its port, log store and node. It responds to admission requests and keeps
// the marker of the directory in step with the membership. Mailboxes share it, so `stop` releases
// the port and the directory without waiting for its destruction.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <tuple>
#include <utility>

#include "raft/api/member.hpp"
#include "raft/api/member_directory.hpp"
#include "raft/api/tcp_transport.hpp"

namespace squall::raft::api {

/// It is the node's transport, so that it sees how a snapshot arrives.
class Incarnation final : public Transport {
  public:
    enum class Start : std::uint8_t { lead, join, resume };

    /// How far the node has caught up. It changes only when new data arrives.
    using Position = std::tuple<Index, Index, Index, std::uint64_t>;

    /// Takes the port, but does not touch the directory.
    Incarnation(MemberParts parts, NodeId id, const std::map<NodeId, std::string>& peers);
    ~Incarnation() override;

    /// Opens the log, an empty one unless it resumes, and starts the node. Call it once, before the
    /// functions that use the node.
    void begin(Start how);

    /// Records that a founder's directory is complete, and begins to admit other nodes.
    void serve();

    /// Stops the node. Off the node's thread, it also closes the log, and deletes it if the node
    /// never became a member or `discard` is set. Thread-safe after `begin`.
    void end(bool discard = false);

    /// Waits for a change of the node's status, or for the timeout.
    void await_change(std::chrono::milliseconds timeout);

    [[nodiscard]] Node& node() const { return *node_; }

    [[nodiscard]] const TcpTransport& tcp() const { return tcp_; }

    [[nodiscard]] bool on_node_thread() const { return node_thread_ == std::this_thread::get_id(); }

    /// Returns whether this incarnation is a voter; older entries may name an earlier one.
    [[nodiscard]] bool votes(const NodeStatus& status) const;

    [[nodiscard]] Position position(const NodeStatus& status) const;

    /// Returns whether a snapshot has arrived completely and is being stored or restored.
    [[nodiscard]] bool installs_snapshot(const NodeStatus& status) const;

  private:
    using Respond = std::function<void(const AdmissionReply&)>;

    void start(Receive receive) override;
    void send(const Envelope& message) override;
    void stop() override;

    void know_disk(DiskId disk) override;
    bool know_disks(const std::vector<DiskId>& disks) override;

    [[nodiscard]] Guarantees guarantees() const override { return {true, true}; }

    void know(const Membership& members) override;

    void on_status(const NodeStatus& status);
    void respond_to(const std::string& bytes, const Respond& respond);
    void change_members(const AdmissionRequest& request, const Respond& respond);
    [[nodiscard]] AdmissionReply name_leader() const;

    MemberParts parts_;
    NodeId id_;
    TcpTransport tcp_;
    std::unique_ptr<LogStore> log_;
    std::atomic<bool> serving_ = false;
    std::atomic<std::thread::id> node_thread_;

    std::mutex directory_mutex_;                     ///< For the next two, and for closing the log.
    DirectoryHolds holds_ = DirectoryHolds::member;  ///< Until it is known, nothing is deleted.
    bool founding_ = false;

    mutable std::mutex mutex_;
    std::condition_variable changed_;
    std::pair<Index, std::uint64_t> received_;  ///< The latest snapshot, and its bytes so far.
    bool received_all_ = false;
    std::vector<DiskId> disks_;

    std::unique_ptr<Node> node_;
};

}  // namespace squall::raft::api
