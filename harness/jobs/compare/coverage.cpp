#include "harness/jobs/compare/coverage.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

namespace squall::harness::compare {
namespace {

constexpr std::size_t named_ranges_max = 12;

using ProbesByPlace = std::multimap<std::pair<std::size_t, SourcePosition>, std::size_t>;

std::vector<std::size_t> probes_for(const ChangeSite& site, const ProbesByPlace& by_place) {
    std::vector<std::size_t> found;
    for (const SourceSpan& span : site.evidence) {
        const auto end = by_place.upper_bound({span.file, span.end});
        for (auto each = by_place.lower_bound({span.file, span.begin}); each != end; ++each) {
            found.push_back(each->second);
        }
        if (!found.empty() && site.kind != SiteKind::declaration) {
            break;
        }
    }
    return found;
}

LineState state_of(const ChangeSite& site, bool has_code, const TierCounts& runs) {
    if (runs != TierCounts{}) {
        return LineState::ran;
    }
    if (site.kind == SiteKind::declaration) {
        return LineState::unused_declaration;
    }
    return has_code ? LineState::never_ran : LineState::no_code;
}

}  // namespace

ProbeMap::ProbeMap(PatchSites patch_sites, std::vector<Probe> built, std::string why_not)
    : patch(std::move(patch_sites)), probes(std::move(built)), problem(std::move(why_not)) {
    ProbesByPlace by_place;
    for (std::size_t i = 0; i < probes.size(); ++i) {
        if (probes[i].kind == ProbeKind::code) {
            by_place.emplace(std::pair(probes[i].file, probes[i].at), i);
        }
    }
    for (const ChangeSite& site : patch.sites) {
        probes_of_site.push_back(probes_for(site, by_place));
    }
}

RunCoverage ProbeMap::of_run(std::vector<std::uint64_t> counts) const {
    RunCoverage run{.counts = std::move(counts)};
    run.counts.resize(probes.size());
    for (std::size_t i = 0; i < patch.sites.size(); ++i) {
        std::uint64_t most = 0;
        for (const std::size_t probe : probes_of_site[i]) {
            most = std::max(most, run.counts[probe]);
        }
        run.sites.push_back(most);
        const ChangedLine where{patch.sites[i].file, patch.sites[i].line};
        if (most > 0 && (run.lines.empty() || run.lines.back() != where)) {
            run.lines.push_back(where);
        }
    }
    run.reached = patch.sites.empty() ? patch.unmeasured.empty() : !run.lines.empty();
    return run;
}

const char* to_string(LineState state) {
    switch (state) {
        case LineState::ran:
            return "ran";
        case LineState::unused_declaration:
            return "no use ran";
        case LineState::no_code:
            return "no code";
        case LineState::never_ran:
            return "never ran";
    }
    return "";
}

Coverage::Coverage(std::shared_ptr<const ProbeMap> map)
    : map_(std::move(map)),
      probe_executions_(map_->probes.size()),
      site_executions_(map_->patch.sites.size()),
      site_runs_(map_->patch.sites.size()) {}

void Coverage::add(Tier tier, const RunCoverage& run) {
    const auto column = static_cast<std::size_t>(tier);
    for (std::size_t i = 0; i < std::min(run.counts.size(), probe_executions_.size()); ++i) {
        probe_executions_[i][column] += run.counts[i];
    }
    for (std::size_t i = 0; i < std::min(run.sites.size(), site_runs_.size()); ++i) {
        site_executions_[i][column] += run.sites[i];
        site_runs_[i][column] += run.sites[i] > 0 ? 1U : 0U;
    }
}

std::vector<LineCoverage> Coverage::lines() const {
    std::vector<LineCoverage> found;
    for (std::size_t i = 0; i < site_runs_.size(); ++i) {
        const ChangeSite& site = map_->patch.sites[i];
        if (const ChangedLine where{site.file, site.line};
            found.empty() || found.back().where != where) {
            found.push_back(
                {.where = where, .removal = site.kind == SiteKind::removal, .runs = site_runs_[i]});
        }
        LineCoverage& row = found.back();
        row.state =
            std::max(row.state, state_of(site, !map_->probes_of_site[i].empty(), site_runs_[i]));
        for (std::size_t tier = 0; tier < row.runs.size(); ++tier) {
            row.executions[tier] = std::max(row.executions[tier], site_executions_[i][tier]);
            row.runs[tier] = std::min(row.runs[tier], site_runs_[i][tier]);
        }
    }
    for (std::size_t i = 0; i + 1 < probe_executions_.size(); ++i) {
        const Probe& probe = map_->probes[i];
        const ChangedLine where{probe.file, probe.at.line};
        const auto row = std::ranges::lower_bound(found, where, {}, &LineCoverage::where);
        const BranchCoverage branch{
            probe.at.column, probe_executions_[i], probe_executions_[i + 1]};
        if (probe.kind == ProbeKind::jump && row != found.end() && row->where == where &&
            !row->removal &&
            (branch.jumped != TierCounts{} || branch.fell_through != TierCounts{})) {
            row->branches.push_back(branch);
        }
    }
    return found;
}

std::vector<std::string> Coverage::gaps() const {
    if (!map_) {
        return {};
    }
    if (!map_->problem.empty()) {
        return {"coverage of the patch cannot be measured: " + map_->problem};
    }
    for (const std::string& change : map_->patch.unmeasured) {
        // Build files and removed declarations accompany many changes of code, and add none.
        const bool adds_no_code = change.ends_with("CMakeLists.txt") ||
                                  change.ends_with(".cmake") ||
                                  change.ends_with("(removed outside functions)");
        if (!adds_no_code || map_->patch.sites.empty()) {
            return {"no run can show that it reached this change: " + change};
        }
    }
    std::map<LineState, std::vector<ChangedLine>> by_state;
    for (const LineCoverage& row : lines()) {
        by_state[row.state].push_back(row.where);
    }
    std::vector<std::string> reasons;
    for (const auto& [state, words] :
         {std::pair(LineState::never_ran, "changed code never ran"),
          std::pair(LineState::no_code, "the tested programs contain no code for these changes"),
          std::pair(LineState::unused_declaration,
                    "no code in the changed files that uses these declarations ran")}) {
        if (by_state.contains(state)) {
            reasons.push_back(fmt::format("{}: {}", words, name_lines(by_state[state])));
        }
    }
    return reasons;
}

bool Coverage::needs_processes() const {
    return std::ranges::any_of(site_runs_, [](const TierCounts& runs) {
        return runs[static_cast<std::size_t>(Tier::simulation)] == 0 && runs != TierCounts{};
    });
}

std::string Coverage::name_lines(const std::vector<ChangedLine>& lines) const {
    std::string text;
    std::size_t first = 0;
    for (std::size_t ranges = 0; first < lines.size() && ranges < named_ranges_max; ++ranges) {
        std::size_t last = first;
        while (last + 1 < lines.size() &&
               lines[last + 1] == ChangedLine{lines[last].file, lines[last].line + 1}) {
            ++last;
        }
        const bool same_file = first > 0 && lines[first - 1].file == lines[first].file;
        text += first == 0 ? "" : same_file ? ", " : "; ";
        text += same_file ? "" : map_->patch.files[lines[first].file].path + ":";
        text += last == first ? std::to_string(lines[first].line)
                              : fmt::format("{}-{}", lines[first].line, lines[last].line);
        first = last + 1;
    }
    return first == lines.size() ? text
                                 : fmt::format("{}; and {} more lines", text, lines.size() - first);
}

}  // namespace squall::harness::compare
