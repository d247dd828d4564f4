#include "raft/api/election.hpp"

#include <algorithm>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/api/drawn.hpp"
#include "raft/api/elector.hpp"
#include "raft/api/monotonic_clock.hpp"
#include "raft/runtime/raft_loop.hpp"

namespace squall::raft::api {

namespace {

void require_id(NodeId id) {
    if (id == no_node || id >= election_ids_end) {
        throw std::invalid_argument(
            fmt::format("node {} cannot take part in an election: give it an id from 1 to {}",
                        id,
                        election_ids_end - 1));
    }
}

[[nodiscard]] ElectionParts checked(ElectionParts parts) {
    require_id(parts.id);
    if (!parts.send) {
        throw std::invalid_argument("an election needs `send`, which sends bytes to a node");
    }
    if (parts.heartbeat_interval <= Duration::zero() ||
        parts.heartbeat_interval > parts.election_timeout / 3) {
        throw std::invalid_argument(
            "the heartbeat interval of an election has to be above 0 and at most a third of the "
            "election timeout");
    }
    if (parts.min_node > parts.max_node) {
        throw std::invalid_argument(
            fmt::format("min_node is {} and max_node {}: nobody could ever be elected",
                        parts.min_node,
                        parts.max_node));
    }
    return parts;
}

[[nodiscard]] HardState recovered_from(LogStore* log) {
    if (log == nullptr) {
        return {};
    }
    const Recovered recovered = log->recover();
    if (recovered.snapshot || !recovered.entries.empty()) {
        throw std::invalid_argument(
            "the log store of an election holds the log of a `Node`: give each its own");
    }
    return recovered.hard_state;
}

}  // namespace

class Election::Impl {
  public:
    explicit Impl(ElectionParts parts);

    void arrived(NodeId from, std::string_view bytes);
    void add_node(NodeId node);
    void remove_node(NodeId node);
    [[nodiscard]] ElectionStatus status() const;

    void stop() { loop_->stop(); }

  private:
    struct Change {
        NodeId node = no_node;
        bool joins = false;
    };

    void step(Time now, const std::vector<replica::Input>& inputs);
    void keep(const HardState& hard_state);
    void tell(const ElectionStatus& status, Time leads_until);

    const ElectionParts parts_;
    Elector elector_;
    PersistId writes_ = 0;
    runtime::Inbox inbox_;

    mutable std::mutex mutex_;
    std::vector<Change> changes_;  ///< They wait for the election's thread.
    std::set<NodeId> others_;      ///< Once no change waits, those that the elector knows.
    ElectionStatus status_;
    Time leads_until_{};
    std::optional<runtime::RaftLoop> loop_;  ///< Last: uses all of the above.
};

Election::Impl::Impl(ElectionParts parts)
    : parts_(checked(std::move(parts))),
      elector_(
          {parts_.id, parts_.min_node, parts_.election_timeout, parts_.heartbeat_interval, drawn()},
          recovered_from(parts_.log),
          monotonic_now()) {
    for (const NodeId node : parts_.nodes) {
        add_node(node);
    }
    // The elector holds back no message, so a step writes and sends by itself, in that order.
    loop_.emplace(runtime::RaftLoop::Parts{
        .inbox = inbox_,
        .step =
            [this](Time now, const auto& inputs) {
                step(now, inputs);
                return replica::Output();
            },
        .next_deadline = std::bind_front(&Elector::next_deadline, &elector_),
        .deliver = [](const replica::Output&) {},
        .stopped =
            [this](const std::string& failure) {
                tell({no_node, 0, true, failure}, {});
            }});
}

// ---- on any thread

void Election::Impl::arrived(NodeId from, std::string_view bytes) {
    if (std::optional<Message> message = decode(bytes)) {
        // A message that finds no room is lost, as on any network.
        static_cast<void>(inbox_.push_peer({from, parts_.id, std::move(*message)}, bytes.size()));
    }
}

void Election::Impl::add_node(NodeId node) {
    require_id(node);
    const std::scoped_lock lock(mutex_);
    if (node == parts_.id || others_.contains(node)) {
        return;
    }
    if (others_.size() >= parts_.max_node) {
        throw std::invalid_argument(
            fmt::format("node {} is one too many: max_node allows {} others. Remove one first.",
                        node,
                        parts_.max_node));
    }
    others_.insert(node);
    changes_.push_back({node, true});
    inbox_.wake();
}

void Election::Impl::remove_node(NodeId node) {
    const std::scoped_lock lock(mutex_);
    if (others_.erase(node) != 0 || node == parts_.id) {
        changes_.push_back({node, false});
        inbox_.wake();
    }
}

ElectionStatus Election::Impl::status() const {
    const std::scoped_lock lock(mutex_);
    ElectionStatus status = status_;
    if (status.leader == parts_.id && monotonic_now() >= leads_until_) {
        // The election's thread has not noticed yet, because the process was paused, for example.
        status.leader = no_node;
        status.term = 0;
    }
    return status;
}

// ---- on the election's thread

void Election::Impl::step(Time now, const std::vector<replica::Input>& inputs) {
    std::unique_lock lock(mutex_);
    const std::vector<Change> changes = std::exchange(changes_, {});
    lock.unlock();
    for (const auto& [node, joins] : changes) {
        if (node == parts_.id) {
            inbox_.close();
            return;
        }
        if (joins) {
            elector_.add(node);
        } else {
            elector_.remove(node);
        }
    }
    for (const replica::Input& input : inputs) {
        if (const auto* peer = std::get_if<replica::PeerInput>(&input)) {
            elector_.step(now, peer->envelope);
        }
    }
    elector_.tick(now);
    const Elector::Output output = elector_.take_output();
    if (output.persist && parts_.log != nullptr) {
        keep(*output.persist);
    }
    const NodeId leader = elector_.leader();
    tell({leader, leader == no_node ? 0 : elector_.term(), false, {}}, elector_.leads_until());
    for (const Envelope& envelope : output.messages) {
        parts_.send(envelope.to, encode(envelope.message));
    }
}

/// A store that throws ends the loop.
void Election::Impl::keep(const HardState& hard_state) {
    Persist write;
    write.id = ++writes_;
    write.hard_state = hard_state;
    parts_.log->write({&write, 1});
}

void Election::Impl::tell(const ElectionStatus& status, Time leads_until) {
    bool changed = false;
    {
        const std::scoped_lock lock(mutex_);
        changed = status != status_;
        status_ = status;
        leads_until_ = leads_until;
    }
    if (changed && parts_.on_change) {
        parts_.on_change(status);
    }
}

Election::Election(ElectionParts parts) : impl_(std::make_unique<Impl>(std::move(parts))) {}

Election::~Election() = default;

void Election::arrived(NodeId from, std::string_view bytes) {
    impl_->arrived(from, bytes);
}

void Election::add_node(NodeId node) {
    impl_->add_node(node);
}

void Election::remove_node(NodeId node) {
    impl_->remove_node(node);
}

ElectionStatus Election::status() const {
    return impl_->status();
}

void Election::stop() {
    impl_->stop();
}

}  // namespace squall::raft::api
