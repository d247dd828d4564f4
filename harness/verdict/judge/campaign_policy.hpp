// A campaign is a series of runs with one verdict. Its policy holds all rules in which the commands
// differ; users' scripts depend on these differences.
#pragma once

#include <cstdint>

namespace squall::harness {

struct CampaignPolicy {
    /// What runs without a violation must show to be valid together.
    enum class Standard : std::uint8_t {
        average,    ///< Each fault class took effect, and the average run had enough operations.
        pooled,     ///< As `average`, but the runs share the operations that one of them needs.
        search,     ///< Half of the runs served clients, and the required classes took effect.
        majority,   ///< Most runs belong to valid searches, of which only summaries remain.
        every_run,  ///< All requested runs were valid.
    };
    /// `set_aside` tolerates a few void or stalled runs, because a search fills the machine.
    enum class OnVoid : std::uint8_t { stop, go_on, set_aside };
    /// What happens to a run without a violation that ends after an interruption.
    enum class OnInterrupt : std::uint8_t { count, count_if_valid, discard };
    /// `one_example` is reported at the end; the other choices report runs as they finish.
    enum class Keeps : std::uint8_t { one_example, all_but_earlier_valid, first_of_each_verdict };

    Standard standard = Standard::average;
    OnVoid on_void = OnVoid::stop;
    OnInterrupt on_interrupt = OnInterrupt::count;
    Keeps keeps = Keeps::one_example;
    bool stops_at_failure = true;
    bool retries_set_aside = false;   ///< Such a run could hide a violation.
    bool judges_latest_plan = false;  ///< Otherwise, the first plan sets the required coverage.
    bool races = false;  ///< Runs are taken as they end, and an interruption abandons them.
};

namespace policies {

inline constexpr CampaignPolicy simulated_seeds{};
inline constexpr CampaignPolicy real_seeds{
    .on_interrupt = CampaignPolicy::OnInterrupt::count_if_valid,
    .keeps = CampaignPolicy::Keeps::all_but_earlier_valid,
    .judges_latest_plan = true};
inline constexpr CampaignPolicy real_search{.standard = CampaignPolicy::Standard::search,
                                            .on_void = CampaignPolicy::OnVoid::set_aside,
                                            .on_interrupt = CampaignPolicy::OnInterrupt::discard,
                                            .retries_set_aside = true,
                                            .races = true};
inline constexpr CampaignPolicy repeats{.standard = CampaignPolicy::Standard::every_run,
                                        .on_void = CampaignPolicy::OnVoid::go_on,
                                        .on_interrupt = CampaignPolicy::OnInterrupt::discard,
                                        .keeps = CampaignPolicy::Keeps::first_of_each_verdict,
                                        .stops_at_failure = false};

}  // namespace policies
}  // namespace squall::harness
