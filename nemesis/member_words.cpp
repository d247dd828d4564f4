#include "nemesis/member_words.hpp"

#include <fmt/format.h>

#include "nemesis/targets.hpp"

namespace squall::nemesis {

namespace {

std::string describe_way(const std::string& nodes, MemberWay way) {
    switch (way) {
        case MemberWay::leader:
            return "hand leadership to " + nodes;
        case MemberWay::voter:
            return "reconfigure " + nodes;
        case MemberWay::wiped:
            return "wipe " + nodes + " and restart with the old command line";
        case MemberWay::learner:
            return "make " + nodes + " learners";
        case MemberWay::removed:
            return "remove " + nodes;
        case MemberWay::joining:
            return "start the cluster without " + nodes;
        case MemberWay::replaced:
            return "replace " + nodes + " with empty disks";
    }
    return {};
}

std::string describe_mistake(const std::string& nodes, Mistake mistake) {
    switch (mistake) {
        case Mistake::old_machine:
            return "start an old machine of " + nodes;
        case Mistake::foreign:
            return "start a node of another cluster beside " + nodes;
        case Mistake::damage:
            return "truncate or delete a file of " + nodes;
        case Mistake::request:
            return "send an arbitrary request about " + nodes;
        case Mistake::original:
            return "move " + nodes + " and start the original machine again";
        case Mistake::backup:
            return "restore " + nodes + " from a backup";
        case Mistake::clone:
            return "start a clone of " + nodes;
        case Mistake::join:
            return "start " + nodes + " empty with --join";
        case Mistake::none:
            break;
    }
    return {};
}

}  // namespace

std::string describe(const MemberFault& fault) {
    const Procedure& steps = fault.procedure;
    std::string mistake = describe_mistake(to_text(fault.nodes), steps.mistake);
    if (!mistake.empty() && fault.way == MemberWay::voter) {
        return mistake;
    }
    std::string words = describe_way(to_text(fault.nodes), fault.way);
    if (steps.id != ReplacementId::usual) {
        words += steps.id == ReplacementId::same ? ", same id" : ", new id";
    }
    words += steps.new_address ? ", new address" : "";
    words += steps.absent_joiner ? ", add a member that never starts" : "";
    const auto add = [&words](const char* name, std::uint32_t value, const char* unit = "") {
        words += value == 0 ? "" : fmt::format(", {} {}{}", name, value, unit);
    };
    add("priority", steps.priority);
    add("timeouts at", steps.timing_percent, " %");
    add("lease at", steps.lease_percent, " % of the election timeout");
    add("clock-drift-permille", steps.clock_drift_permille);
    add("max-append-bytes", steps.max_append_bytes);
    add("max-uncommitted-bytes", steps.max_uncommitted_bytes);
    for (const FlagChange& flag : steps.flags) {
        words += flag.percent == 0
                     ? fmt::format(", restart with the lowest {}", flag.name)
                     : fmt::format(", restart with {} at {} %", flag.name, flag.percent);
    }
    return mistake.empty() ? words : words + ", then " + mistake;
}

}  // namespace squall::nemesis
