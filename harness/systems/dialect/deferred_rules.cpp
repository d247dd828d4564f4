#include "harness/systems/dialect/deferred_rules.hpp"

#include <utility>

#include "harness/systems/dialect/mapping.hpp"
#include "history/assert.hpp"

namespace squall::harness::dialect {

template <typename Event>
void DeferredRules::pass(Event event) {
    constexpr std::size_t waiting_max = 100'000;
    if (queue_.size() + ballots_.size() >= waiting_max) {
        suspend("responses between nodes");
    }
    if (missing_.empty() && checker_) {
        event(*checker_);
    } else if (missing_.empty()) {
        queue_.emplace_back(std::move(event));
    }
}

template <typename Event>
void DeferredRules::pass_to_all(const Event& event) {
    pass([event](Readings& readings) { readings.apply(event); });
}

void DeferredRules::sent(const std::shared_ptr<Message>& message) {
    reads_.sent(*message);
    pass([this, message](Readings& rules) {
        if (message->kind == Kind::vote_response) {
            mark_pre_vote(*message);
        }
        rules.sent(message);
    });
}

/// A program that pairs responses by a token may have one type of response for both requests.
void DeferredRules::mark_pre_vote(Message& response) {
    responses_mark_pre_votes_ = responses_mark_pre_votes_ || response.pre_vote;
    const auto found = ballots_.find({response.from, response.to, response.token.value_or(0)});
    if (responses_mark_pre_votes_ || found == ballots_.end()) {
        return;
    }
    auto& [votes, pre_votes] = found->second;
    response.pre_vote = pre_votes > 0;
    if (votes > 0 && pre_votes > 0) {
        suspend("responses that distinguish votes from pre-votes");
    } else if (--(response.pre_vote ? pre_votes : votes) == 0) {
        ballots_.erase(found);
    }
}

void DeferredRules::delivered(const std::shared_ptr<const Message>& message) {
    reads_.delivered(message->to);
    pass([this, message](Readings& rules) {
        const Message& read = *message;
        if (read.kind == Kind::vote_request && read.token && !responses_mark_pre_votes_) {
            ++ballots_[{read.to, read.from, *read.token}].at(read.pre_vote ? 1 : 0);
        }
        rules.delivered(message);
    });
}

void DeferredRules::delivered_other(NodeId from, NodeId to) {
    // A program whose messages are never recognized must not fill the queue.
    if (checker_) {
        pass_to_all([from, to](Checker& rules) { rules.delivered_other(from, to); });
    }
}

void DeferredRules::started(NodeId node) {
    reads_.forget(node);
    pass([this, node](Readings& readings) {
        std::erase_if(ballots_,
                      [node](const auto& each) { return std::get<0>(each.first) == node; });
        readings.apply([node](Checker& rules) { rules.started(node); });
    });
}

void DeferredRules::lost_state(NodeId node) {
    pass_to_all([node](Checker& rules) { rules.lost_state(node); });
}

void DeferredRules::clock_fault(NodeId node, bool active) {
    pass_to_all([node, active](Checker& rules) { rules.clock_fault(node, active); });
}

void DeferredRules::called(NodeId node) {
    pass_to_all([node](Checker& rules) { rules.called(node); });
}

void DeferredRules::traced(const checker::TraceRecord& record) {
    if (checker::rules::uses_trace(record)) {
        pass_to_all([this, record](Checker& rules) {
            if (with_traces_) {
                rules.traced(record);
            }
        });
    }
}

void DeferredRules::read_began(NodeId node, std::uint64_t id) {
    reads_.began(node, id);
    if (checks_reads_) {
        pass_to_all([node, id](Checker& rules) { rules.read_began(node, id); });
    }
}

void DeferredRules::read_ended(NodeId node, std::uint64_t id, bool served) {
    const bool itself = reads_.ended(node, id, served);
    if (checks_reads_) {
        pass_to_all([=](Checker& rules) { rules.read_ended(node, id, itself); });
    }
}

void DeferredRules::suspend(const std::string& missing) {
    queue_.clear();
    if (checker_ && missing_.empty()) {
        checker_->apply([missing](Checker& rules) { rules.suspend(missing); });
    }
    missing_ = missing_.empty() ? missing : missing_;
}

void DeferredRules::release(checker::rules::Setup setup, bool with_traces, bool guessed) {
    SQUALL_ASSERT(!checker_);
    with_traces_ = with_traces;
    Readings& rules = checker_.emplace(std::move(setup), guessed);
    if (!missing_.empty()) {
        suspend(std::exchange(missing_, ""));
    }
    for (const auto& event : std::exchange(queue_, {})) {
        event(rules);
    }
}

}  // namespace squall::harness::dialect
