#include "raft/api/submissions.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft/api/batch.hpp"
#include "raft/assert.hpp"
#include "raft/replica/command.hpp"

namespace squall::raft::api {

using replica::Reply;
using replica::ReplyStatus;

void Submissions::add(std::string command, Done done, Time deadline) {
    const std::size_t bytes = command.size() + sizeof(Waiting);
    waiting_.push_back({std::move(command), std::move(done), deadline, bytes});
}

std::optional<std::string> Submissions::next(Time now) {
    if (under_way_ || now < next_deadline()) {
        return std::nullopt;
    }
    if (batch_ == 0) {
        std::vector<std::string> commands;
        std::size_t bytes = 0;
        for (Waiting& waiting : waiting_) {
            bytes += batched_bytes(waiting.command.size());
            if (!commands.empty() && bytes > max_batch_bytes) {
                break;
            }
            commands.push_back(std::move(waiting.command));
        }
        batch_ = commands.size();
        entry_ = replica::encode_command({session_, ++sequence_}, encode_batch(commands));
    }
    under_way_ = true;
    return entry_;
}

void Submissions::settle(Time now, const Reply& reply) {
    ASSERT(under_way_);
    under_way_ = false;
    switch (reply.status) {
        case ReplyStatus::not_leader:
            retry_at_ = now + retry_after;  // Nothing was sent, so another attempt costs little.
            return;
        case ReplyStatus::unknown:
        case ReplyStatus::overloaded:
            // Under the same number it cannot take effect twice.
            retry_at_ = now + pause_;
            pause_ = std::min(2 * pause_, longest_pause);
            return;
        case ReplyStatus::session_expired: {
            // Either so many others were active that the cluster forgot this session, or the batch
            // took effect and its results were too long to be kept for a second answer.
            ++session_;
            sequence_ = 0;
            Reply lost = reply;
            lost.status = ReplyStatus::unknown;
            lost.message =
                "the cluster no longer has the result; the command may have been applied";
            finish(lost);
            return;
        }
        case ReplyStatus::ok:
        case ReplyStatus::malformed:
            // A rejected batch is not recorded, and a session has to begin with number 1.
            if (reply.status == ReplyStatus::malformed && sequence_ == 1) {
                ++session_;
                sequence_ = 0;
            }
            finish(reply);
            return;
    }
}

void Submissions::pop(const Reply& reply) {
    const Waiting first = std::move(waiting_.front());
    waiting_.pop_front();
    if (expired_ == 0) {
        first.done(reply);
    } else {
        --expired_;
        expired_bytes_ -= first.bytes;
    }
}

void Submissions::finish(const Reply& reply) {
    pause_ = retry_after;
    for (const Reply& one : replies_of(reply, std::exchange(batch_, 0))) {
        pop(one);
    }
}

Time Submissions::next_deadline() const {
    if (under_way_ || waiting_.empty()) {
        return Time::max();
    }
    return batch_ == 0 ? Time::min() : retry_at_;
}

Time Submissions::next_expiry() const {
    return expired_ < waiting_.size() ? waiting_[expired_].deadline : Time::max();
}

void Submissions::expire_next(const std::string& reason) {
    Waiting& waiting = waiting_[expired_++];
    expired_bytes_ += waiting.bytes;
    std::exchange(waiting.done, nullptr)(refusal(ReplyStatus::unknown, reason));
}

void Submissions::expire(Time now) {
    while (next_expiry() <= now) {
        expire_next("not applied within request_timeout; is a majority of the cluster reachable?");
    }
}

void Submissions::refuse_all(const std::string& reason) {
    while (expired_ < batch_) {
        expire_next(reason);
    }
    const auto first = waiting_.begin() + static_cast<std::ptrdiff_t>(expired_);
    const std::vector<Waiting> dropped(std::make_move_iterator(first),
                                       std::make_move_iterator(waiting_.end()));
    waiting_.erase(first, waiting_.end());
    for (const Waiting& waiting : dropped) {
        waiting.done(refusal(ReplyStatus::not_leader, reason));
    }
}

void Submissions::give_up(const std::string& reason) {
    batch_ = 0;
    while (!waiting_.empty()) {
        pop(refusal(ReplyStatus::unknown, reason));
    }
}

}  // namespace squall::raft::api
