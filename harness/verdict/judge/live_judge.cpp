#include "harness/verdict/judge/live_judge.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "checker/linearizability.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness {
namespace {

using history::CompactOperation;
using history::Event;
using history::EventType;
using history::Operation;
using history::OperationId;

/// A run of an hour at 2000 operations a second. Longer ones are judged when they have ended.
constexpr std::size_t operations_max = 8'000'000;

}  // namespace

LiveJudge::LiveJudge(const Plan& plan, const checker::Budget& budget)
    : budget_(budget),
      ignored_(plan.ignored_checks),
      judge_(judge_of(plan)),
      elections_(plan.workload == "election") {
    if (!judge_ && std::ranges::count(ignored_, "linearizable") == 0) {
        model_ = checker::find_model(model_of(plan));
    }
    done_ = model_ == nullptr && !judge_;
}

void LiveJudge::add(const Event& event) {
    if (done_) {
        return;
    }
    times_.resize(event.index + 1, event.time);
    switch (event.type) {
        case EventType::invoke:
            begin(event);
            break;
        case EventType::ok:
        case EventType::fail:
        case EventType::info:
            end(event);
            break;
        case EventType::fault:
        case EventType::note:
            break;
    }
}

void LiveJudge::begin(const Event& event) {
    const auto id = static_cast<OperationId>(history_.history().operations.size());
    const auto problem = history_.add(event);
    if (problem || id >= operations_max) {
        done_ = true;  // `judge` says what is wrong with such a history.
        return;
    }
    keys_.resize(history_.history().keys.size());
    if (!elections_) {
        keys_[place_of(history_.history().operations[id].key)].operations.push_back(id);
    }
}

void LiveJudge::end(const Event& event) {
    const CompactOperation* open = history_.open(event.client);
    if (open == nullptr) {
        done_ = true;
        return;
    }
    const history::KeyId key = place_of(open->key);
    const auto id = static_cast<OperationId>(open - history_.history().operations.data());
    const auto problem = history_.add(event);
    if (problem) {
        done_ = true;
        return;
    }
    if (elections_) {
        if (event.type == EventType::ok &&
            answers_.insert(history_.history().operations[id].result).second) {
            keys_[key].operations.push_back(id);
            wait_for_judgement(key);
        }
    } else if (event.type != EventType::info && keys_[key].operations.size() >= next_size_) {
        // An unknown outcome says no more than an open operation. A failed write does: no read may
        // return its value.
        wait_for_judgement(key);
    }
}

history::KeyId LiveJudge::place_of(history::KeyId key) const {
    return !judge_ || judge_->by_key ? key : 0;
}

void LiveJudge::wait_for_judgement(history::KeyId key) {
    if (!std::exchange(keys_[key].waits, true)) {
        waiting_.push_back(key);
    }
}

bool LiveJudge::judge_next() {
    if (done_ || waiting_.empty()) {
        return false;
    }
    Key& key = keys_[waiting_.front()];
    waiting_.pop_front();
    key.waits = false;
    checker::Check check = judged(key.operations);
    if (judge_ && !judge_->by_key) {
        // All operations are judged again and again, so each time more of them have to be new.
        constexpr std::size_t part = 20;
        next_size_ = key.operations.size() + key.operations.size() / part;
    }
    if (check.verdict == checker::Verdict::invalid) {
        const history::Time at =
            check.evidence.empty() ? times_.back() : times_[check.evidence.back()];
        found_.push_back({at, std::move(check)});
        done_ = true;
    }
    return true;
}

checker::Check LiveJudge::judged(const std::vector<OperationId>& ids) const {
    std::vector<Operation> operations;
    operations.reserve(ids.size());
    for (const OperationId id : ids) {
        operations.push_back(history_.history().expand(id));
    }
    if (!judge_) {
        return checker::linearizability_check(operations, *model_, budget_);
    }
    std::vector<checker::Check> checks = judge_->run(operations);
    ignore_checks(ignored_, checks);
    return *std::ranges::max_element(checks, {}, &checker::Check::verdict);
}

std::vector<LiveFinding> LiveJudge::take_findings() {
    return std::exchange(found_, {});
}

std::string to_text(const LiveFinding& finding, const NodeNames& names) {
    const std::string reason = names.in(finding.check.reason);
    return fmt::format("INVALID so far, at {:.1f} s: {}: {}",
                       history::to_seconds(finding.at),
                       names.in(finding.check.name),
                       reason.substr(0, reason.find('\n')));
}

}  // namespace squall::harness
