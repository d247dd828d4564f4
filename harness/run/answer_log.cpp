#include "harness/run/answer_log.hpp"

#include <string_view>

#include <fmt/format.h>

namespace squall::harness {

namespace {

std::string_view words_of(AnswerLog::Stray stray) {
    switch (stray) {
        case AnswerLog::Stray::elsewhere:
            return "responded to a client that had not sent the request";
        case AnswerLog::Stray::again:
            return "answered a request twice";
        case AnswerLog::Stray::unasked:
            return "answered a request that was not open";
    }
    return "answered wrongly";
}

}  // namespace

void AnswerLog::add(history::NodeId node, Stray stray, const std::string& sample) {
    Seen& seen = seen_[{stray, node}];
    if (seen.count++ == 0) {
        seen.first = sample;
    }
}

checker::Check AnswerLog::check() const {
    checker::Check check;
    check.name = answers_check;
    check.detector = "answers";
    for (const auto& [what, seen] : seen_) {
        const auto& [stray, node] = what;
        check.details.push_back(fmt::format(
            "n{} {} ({} times); the first: {}", node, words_of(stray), seen.count, seen.first));
        if (check.verdict == checker::Verdict::valid) {
            check.verdict = checker::Verdict::invalid;
            check.reason = check.details.front();
            check.node = node;
        }
    }
    return check;
}

}  // namespace squall::harness
