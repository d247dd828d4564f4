#include "harness/systems/dialect/replies.hpp"

#include <algorithm>
#include <vector>

#include "history/assert.hpp"

namespace squall::harness::dialect {
namespace {

std::uint64_t id_in(const Body& body, std::string_view field) {
    return is_set(body[field]) ? digest_of(body[field]) : 0;
}

}  // namespace

void Replies::sent(std::span<const MessageType> types,
                   std::size_t type,
                   const Body& body,
                   const Message& message) {
    SQUALL_ASSERT(type < types.size() && type <= types_seen_);
    const bool first = type == types_seen_;
    types_seen_ += first ? 1 : 0;
    const std::optional<Kind> kind = types[type].shape().kind;
    if (first && (kind || types[type].resembles_response(is_set(body["in_reply_to"])))) {
        const bool request =
            kind == Kind::vote_request || is_leader_request(kind.value_or(Kind::unknown));
        const std::uint64_t id = id_in(body, "in_reply_to");
        const auto fits = [&](const Request& each) {
            return each.from == message.to && each.to == message.from && (id == 0 || id == each.id);
        };
        const auto found = std::find_if(unanswered_.rbegin(), unanswered_.rend(), [&](auto& each) {
            const bool needs_result = types[each.first].shape().kind == Kind::append_request;
            return std::ranges::any_of(each.second, fits) &&
                   (id != 0 || !needs_result || !types[type].payload().empty());
        });
        if (!request && found != unanswered_.rend()) {
            answered_[type] = {.type = found->first, .by_id = id != 0};
            unanswered_.erase(answered_[type].type);
        } else if (request || kind == Kind::unknown) {
            unanswered_.try_emplace(type);
        }
    }
    if (const auto open = unanswered_.find(type); open != unanswered_.end()) {
        constexpr std::size_t requests_max = 256;
        if (open->second.size() == requests_max) {
            open->second.pop_front();
        }
        open->second.push_back(
            {.from = message.from, .to = message.to, .id = id_in(body, "msg_id")});
    }
}

void Replies::relate(std::span<MessageType> types) const {
    std::vector<std::size_t> ballots;
    for (std::size_t type = 0; type < types.size(); ++type) {
        if (types[type].shape().kind == Kind::vote_request) {
            ballots.push_back(type);
        }
    }
    // If the first election takes two like rounds under different names, the first is a pre-vote.
    const bool two_rounds = ballots.size() == 2 && types[ballots[1]].precedes_leaders() &&
                            !types[ballots[1]].shape().pre_vote.negated &&
                            types[ballots[1]].shape().when.size() == 1 &&
                            types[ballots[1]].has_fields_of(types[ballots[0]]);
    if (two_rounds) {
        types[ballots[0]].relate({.pre_vote = true});
    }
    // Otherwise one type responds to both rounds.
    const bool separate =
        two_rounds && std::ranges::any_of(answered_, [&](const auto& each) {
            return each.second.type == ballots[1] && types[each.first].precedes_leaders();
        });
    for (const auto& [response, request] : answered_) {
        SQUALL_ASSERT(request.type < response);
        types[response].relate({.request = types[request.type].shape().kind.value_or(Kind::unknown),
                                .by_id = request.by_id,
                                .pre_vote = separate && request.type == ballots[0]});
    }
}

}  // namespace squall::harness::dialect
