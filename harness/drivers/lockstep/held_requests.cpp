#include "harness/drivers/lockstep/held_requests.hpp"

#include <algorithm>

#include "harness/drivers/lockstep/line_scan.hpp"

namespace squall::harness::lockstep {

void HeldRequests::arrived(history::NodeId node, std::string_view line) {
    ScannedLine request;
    const auto id = request.scan(line) ? request.number("msg_id") : std::nullopt;
    if (!id) {
        return;
    }
    Held held{.node = node};
    if (request.type == "read") {
        held.read = ++reads_;
        rules_->read_began(node, held.read);
    }
    held_.emplace(std::pair(std::string(request.src), *id), held);
}

void HeldRequests::answered(const maelstrom::Envelope& response) {
    constexpr int key_does_not_exist = 20;
    const auto found = held_.find({response.dest, response.in_reply_to.value_or(0)});
    if (found == held_.end()) {
        return;
    }
    if (const Held& held = found->second; held.read != 0) {
        rules_->read_ended(held.node,
                           held.read,
                           response.type == "read_ok" || response.code == key_does_not_exist);
    }
    held_.erase(found);
}

void HeldRequests::forget(history::NodeId node) {
    std::erase_if(held_, [node](const auto& entry) { return entry.second.node == node; });
}

bool HeldRequests::any_at(history::NodeId node) const {
    return std::ranges::any_of(held_,
                               [node](const auto& entry) { return entry.second.node == node; });
}

}  // namespace squall::harness::lockstep
