#include "nemesis/replacement.hpp"

#include "nemesis/member_words.hpp"
#include "nemesis/targets.hpp"

namespace squall::nemesis {

Fault with_empty_disks(Fault fault) {
    auto* member = std::get_if<MemberFault>(&fault.action);
    if (member != nullptr && member->way != MemberWay::leader) {
        member->way = MemberWay::replaced;
        fault.detail = "replace " + to_text(member->nodes) + " with empty disks";
    }
    return fault;
}

Fault without_procedure(Fault fault) {
    auto* member = std::get_if<MemberFault>(&fault.action);
    if (member != nullptr && member->procedure != Procedure{}) {
        member->procedure = {};
        fault.detail = describe(*member);
    }
    return fault;
}

}  // namespace squall::nemesis
