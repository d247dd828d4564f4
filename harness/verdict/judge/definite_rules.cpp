#include "harness/verdict/judge/definite_rules.hpp"

#include <cstdint>
#include <map>
#include <set>

#include <fmt/format.h>

namespace squall::harness {

std::string resting_on(const std::string& rule) {
    return rule.empty() ? "" : "; the write counts as failed because " + rule;
}

void name_definite_rules(std::span<const history::Event> events, checker::Check& check) {
    constexpr std::size_t lines_max = 3;
    if (check.verdict != checker::Verdict::invalid || check.evidence.empty()) {
        return;
    }
    const std::set<std::uint64_t> evidence(check.evidence.begin(), check.evidence.end());
    std::map<history::ClientId, std::uint64_t> invoked;
    std::size_t lines = 0;
    bool named = false;
    for (const history::Event& event : events) {
        if (event.type == history::EventType::invoke) {
            invoked[event.client] = event.index;
        }
        if (event.client < 0 || event.text.empty() ||
            !(evidence.contains(invoked[event.client]) || evidence.contains(event.index))) {
            continue;
        }
        if (event.type == history::EventType::fail && !named) {
            if (!check.details.empty() && check.details.front() == check.reason) {
                check.details.front() += resting_on(event.text);
            }
            check.reason += resting_on(event.text);
            named = true;
        } else if (lines++ < lines_max) {
            check.details.push_back(fmt::format("an attempt of #{} counts as failed because {}",
                                                invoked[event.client],
                                                event.text));
        }
    }
}

}  // namespace squall::harness
