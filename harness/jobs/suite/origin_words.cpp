#include "harness/jobs/suite/origin_words.hpp"

#include <fmt/format.h>

#include "harness/verdict/report/basis_rows.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::suite {

std::string origin_words(const SuiteGroup& group) {
    const triage::Origin& origin = group.group.origin;
    if (origin.first_bad.empty()) {
        return "";
    }
    std::string text = "first seen at " + origin.first_bad;
    if (group.group.failures == 0 && origin.last_bad != origin.first_bad) {
        text += ", last seen at " + origin.last_bad;
    }
    if (origin.last_good.empty()) {
        return text;
    }
    text += origin.good_is_certain ? ", last good " + origin.last_good
                                   : fmt::format(", not seen in only {} of {}",
                                                 report::counted(origin.good_seeds, "run"),
                                                 origin.last_good);
    if (group.commits) {
        text += fmt::format(", {} between", report::counted(*group.commits, "commit"));
    }
    return text;
}

std::string known_defect_words(const SuiteGroup& entry) {
    if (entry.known_defect.empty() || !entry.quarantined.empty()) {
        return "";
    }
    return fmt::format("{}{} A [[quarantine]] entry with known = true excuses all such defects.",
                       report::known_defect_note,
                       entry.known_defect);
}

}  // namespace squall::harness::suite
