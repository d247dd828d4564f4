// What must be durable before what is said (figure 2). Writes are cut from what changed, confirmed
// in order, and messages that promise something wait for the write that makes it true.
#include <algorithm>
#include <utility>

#include "raft/assert.hpp"
#include "raft/core_impl.hpp"

namespace squall::raft {

void Core::Impl::cut_persist() {
    if (!pending_.snapshot && !pending_.hard_state && !log_.unwritten()) {
        return;
    }
    pending_.id = ++issued_;
    log_.write_to(pending_);
    if (pending_.hard_state) {
        hard_state_write_ = issued_;
    }
    writes_.push_back(
        {issued_, pending_.hard_state, std::exchange(pending_snapshot_, std::nullopt)});
    if (pending_.hard_state) {
        pending_.hard_state = as_stored(*pending_.hard_state);
    }
    out_.persist.push_back(std::exchange(pending_, {}));
}

PersistId Core::Impl::everything_durable() const {
    const bool pending = pending_.snapshot || pending_.hard_state || log_.unwritten();
    return pending ? issued_ + 1 : issued_;
}

PersistId Core::Impl::term_durable() const {
    return pending_.hard_state ? issued_ + 1 : hard_state_write_;
}

/// Whoever has told the members on which disk it writes is meant with that disk only: a server that
/// lost it forgot what it had promised. That also holds for a server that was just removed, which
/// still receives the log and may still campaign.
DiskId Core::Impl::disk_of(NodeId member) const {
    for (const auto* disks : {&members().disks, &departed_disks_}) {
        if (const auto disk = disks->find(member); disk != disks->end()) {
            return disk->second;
        }
    }
    return 0;
}

void Core::Impl::release_held() {
    const auto ready = [this](const Held& held) { return held.after <= confirmed_; };
    for (Held& held : held_) {
        if (ready(held)) {
            out_.messages.push_back(std::move(held.envelope));
        }
    }
    std::erase_if(held_, ready);
}

void Core::Impl::on_persisted(Time now, PersistId id) {
    advance_clock(now);
    ASSERT(id <= issued_);
    if (id <= confirmed_) {
        return;
    }
    confirmed_ = id;
    while (!writes_.empty() && writes_.front().id <= id) {
        const Write& write = writes_.front();
        if (write.hard_state) {
            durable_hard_state_ = *write.hard_state;
            trace(HardStateTrace{durable_hard_state_});
            if (now_ >= election_at_) {
                extend_election_timer();
            }
        }
        if (write.snapshot && !write.snapshot->installed) {
            trace(*write.snapshot);
        } else if (write.snapshot && installing_ && installing_->last == write.snapshot->last) {
            // The application replaces its state and then tells the trace, for it knows the hash.
            applied_ = installing_->last.index;
            out_.restore = std::exchange(installing_, std::nullopt);
        }
        writes_.pop_front();
    }
    if (log_.confirm(id)) {
        const Index durable = log_.durable();
        trace(DurableTrace{{*log_.term_at(durable), durable}});
    }
    if (role() == Role::candidate && durable_hard_state_ == hard_state_) {
        add_vote(config_.id);
    } else if (leading() != nullptr) {
        advance_leader_commit();
        advance_membership();
    }
    release_held();
    check_invariants();
}

}  // namespace squall::raft
