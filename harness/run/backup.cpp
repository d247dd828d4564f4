#include "harness/run/backup.hpp"

#include <algorithm>

#include "history/assert.hpp"

namespace squall::harness {

bool RollbackGate::lets_out(const Message& message) {
    if (!closed_ || closed_->server != message.from) {
        std::uint64_t& term = terms_[message.from];
        term = std::max(term, message.term);
        return true;
    }
    if (closed_->revealed && message.kind == Message::Kind::heartbeat_response) {
        open();
    }
    return !is_closed();
}

/// A leader of an earlier term reveals the lost entries, but not the forgotten term.
bool RollbackGate::lets_in(const Message& message) {
    if (!closed_ || closed_->server != message.to) {
        return true;
    }
    const bool reveals = message.kind == Message::Kind::heartbeat && closed_->last_index != 0 &&
                         message.commit > closed_->last_index && message.term >= terms_[message.to];
    closed_->revealed = closed_->revealed || reveals;
    return reveals;
}

void RollbackGate::close(ServerId server) {
    closed_ = Closed{server};
}

void RollbackGate::see_log(std::uint64_t last_index) {
    if (closed_) {
        closed_->last_index = std::max(closed_->last_index, last_index);
    }
}

Backup::Step Backup::take_step(history::NodeId node, RollbackGate& gate) {
    if (node != node_) {
        return Step::none;
    }
    switch (phase_) {
        case Phase::idle:
            gate.open();  // The restored directory may just have been emptied.
            return Step::none;
        case Phase::copying:
            phase_ = Phase::copied;
            return Step::copy;
        case Phase::restoring:
            phase_ = Phase::gated;
            gate.close(server_);
            return Step::exchange;
        case Phase::undoing:
            if (!gate.is_closed()) {
                notice();
                return Step::none;
            }
            phase_ = Phase::idle;
            gate.open();
            return Step::exchange;
        case Phase::copied:
        case Phase::outdated:
        case Phase::gated:
        case Phase::catching_up:
            break;
    }
    return Step::none;
}

void Backup::see_node(history::NodeId node,
                      std::uint64_t commit,
                      std::uint64_t last_index,
                      RollbackGate& gate) {
    if (node != node_) {
        return;
    }
    if (phase_ == Phase::copied || phase_ == Phase::outdated) {
        copied_last_ = copied_last_ == 0 ? last_index : copied_last_;
        commit_ = std::max(commit_, commit);
        phase_ = copied_last_ != 0 && commit_ > copied_last_ ? Phase::outdated : phase_;
    } else if (phase_ == Phase::gated && gate.is_closed()) {
        gate.see_log(last_index);
    } else if (phase_ == Phase::gated) {
        notice();
    } else if (phase_ == Phase::catching_up && commit >= commit_) {
        phase_ = Phase::idle;
    }
}

void Backup::notice() {
    phase_ = Phase::catching_up;
    noticed_.insert(id_);
}

bool Backup::advance(nemesis::FaultId id, history::NodeId node, ServerId server) {
    SQUALL_ASSERT(node != 0);
    if (phase_ == Phase::idle && id != id_) {
        phase_ = Phase::copying;
        id_ = id;
        node_ = node;
        server_ = server;
        copied_last_ = commit_ = 0;
        return true;
    }
    if (phase_ == Phase::outdated && id == id_) {
        phase_ = Phase::restoring;
        return true;
    }
    return false;
}

bool Backup::heal(nemesis::FaultId id) {
    if (id != id_ || phase_ > Phase::gated) {
        return false;
    }
    phase_ = phase_ == Phase::gated ? Phase::undoing : Phase::idle;
    return phase_ == Phase::undoing;
}

void Backup::lose_directory(history::NodeId node) {
    phase_ = node == node_ ? Phase::idle : phase_;
}

}  // namespace squall::harness
