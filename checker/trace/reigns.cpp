#include "checker/trace/reigns.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace squall::checker {

void ForgottenReigns::leads(const TraceRecord& record, std::uint64_t term) {
    Reign& reign = reigns_[term];
    if (!reign.elected) {
        reign.elected = TraceEventId::of(record);
        latest_[record.node] = term;
    } else if (reign.elected->node != record.node ||
               reign.elected->incarnation != record.incarnation) {
        reign.repeated = true;
    }
}

void ForgottenReigns::appended(const TraceRecord& record, const TraceAppend& append) {
    std::uint64_t previous = 0;
    for (const std::uint64_t term : append.terms) {
        if (term == std::exchange(previous, term)) {
            continue;
        }
        std::vector<NodeId>& holders = reigns_[term].holders;
        if (holders.size() < 2 && std::ranges::count(holders, record.node) == 0) {
            holders.push_back(record.node);
        }
    }
}

void ForgottenReigns::started(const TraceRecord& record, const TraceInit& init) {
    const auto led = latest_.extract(record.node);
    // A node that has kept an entry of the term may spread that entry later.
    if (led && !init.replaced && std::max(init.term, init.last_term) < led.mapped()) {
        reigns_.at(led.mapped()).forgotten = TraceEventId::of(record);
    }
}

Check ForgottenReigns::added_to(TraceInvariant invariant) const {
    for (const auto& [term, reign] : reigns_) {
        if (!reign.elected || !reign.forgotten || reign.repeated) {
            continue;
        }
        const NodeId leader = reign.elected->node;
        const auto follower =
            std::ranges::find_if(reign.holders, [leader](NodeId node) { return node != leader; });
        if (follower != reign.holders.end()) {
            invariant.violate(*reign.forgotten,
                              *reign.elected,
                              fmt::format("n{} restarted without term {}, which it had led and of "
                                          "which n{} had an entry",
                                          leader,
                                          term,
                                          *follower),
                              Anomaly::forgot_led_term);
        }
    }
    return invariant.check();
}

}  // namespace squall::checker
