#include "harness/jobs/campaign/work/known_failures.hpp"

#include <algorithm>
#include <vector>

#include "harness/jobs/campaign/work/sweep_progress.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/basis_rows.hpp"

namespace squall::harness::campaign {

void note_known_defects(const Campaign& campaign, Trial& trial) {
    if (campaign.known_defects.empty()) {
        return;
    }
    std::vector<std::string>& remarks = trial.results().remarks;
    for (const triage::Symptom& symptom : campaign.symptoms_of(trial)) {
        std::string note = std::string(report::known_defect_note) + symptom.known;
        if (!symptom.known.empty() && std::ranges::count(remarks, note) == 0) {
            remarks.push_back(std::move(note));
        }
    }
}

bool KnownFailures::explain(const Campaign& campaign, const Trial& trial, std::uint64_t run) {
    const std::vector<triage::Symptom> symptoms = campaign.symptoms_of(trial);
    if (symptoms.empty() || std::ranges::count(symptoms, "", &triage::Symptom::known) > 0) {
        return false;
    }
    for (const triage::Symptom& symptom : symptoms) {
        if (announced_.insert(symptom.known).second) {
            SweepMeter::clear();
            remark("squall: run {} shows a known defect; the search continues: {}\n",
                   run,
                   symptom.known);
        }
    }
    return true;
}

}  // namespace squall::harness::campaign
