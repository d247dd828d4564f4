#include "checker/anomaly.hpp"

#include <algorithm>
#include <array>

namespace squall::checker {

namespace {

struct Row {
    Anomaly anomaly;
    std::string_view name;
    std::string_view words;
};

constexpr std::array anomaly_rows{
    Row{Anomaly::stale_read, "stale-read", "stale read"},
    Row{Anomaly::lost_write, "lost-write", "lost write"},
    Row{Anomaly::unwritten_value, "unwritten-value", "value that nobody had written"},
    Row{Anomaly::failed_took_effect, "failed-took-effect", "what had failed took effect"},
    Row{Anomaly::took_effect_twice, "took-effect-twice", "one request took effect twice"},
    Row{Anomaly::held_by_two, "held-by-two", "two clients held the lock"},
    Row{Anomaly::wrongly_refused, "wrongly-refused", "refused though its condition held"},
    Row{Anomaly::out_of_order, "out-of-order", "took effect in the wrong order"},
    Row{Anomaly::contradicting_reads, "contradicting-reads", "reads that contradict one another"},
    Row{Anomaly::unexplained, "unexplained", "no order explains what clients saw"},
    Row{Anomaly::place_taken_twice, "place-taken-twice", "one place in the log for two requests"},
    Row{Anomaly::places_of_no_log, "places-of-no-log", "places that no one log holds"},
    Row{Anomaly::place_against_time, "place-against-time", "places against the order of time"},
    Row{Anomaly::result_against_place,
        "result-against-place",
        "result that its place in the log does not explain"},
    Row{Anomaly::committed_without_majority,
        "committed-without-majority",
        "committed without a majority"},
    Row{Anomaly::committed_by_earlier_term,
        "committed-by-earlier-term",
        "entries of an earlier term committed by counting"},
    Row{Anomaly::committed_two_entries,
        "committed-two-entries",
        "two entries committed at one index"},
    Row{Anomaly::counted_on_lost_entries,
        "counted-on-lost-entries",
        "committed with entries that were not durable"},
    Row{Anomaly::other_configuration,
        "other-configuration",
        "a node went by other members than its log says"},
    Row{Anomaly::disjoint_configurations,
        "disjoint-configurations",
        "old and new members could decide without each other"},
    Row{Anomaly::configured_too_early,
        "configured-too-early",
        "members changed before the leader knew who they were"},
    Row{Anomaly::leads_without_being_member,
        "leads-without-being-member",
        "a leader that had been removed went on leading"},
    Row{Anomaly::nobody_served, "nobody-served", "nobody was served after healing"},
    Row{Anomaly::one_node_does_not_serve,
        "one-node-does-not-serve",
        "one node does not serve after healing"},
    Row{Anomaly::no_write_served, "no-write-served", "no write succeeded after healing"},
    Row{Anomaly::led_without_quorum, "led-without-quorum", "led without a majority of votes"},
    Row{Anomaly::impossible_term, "impossible-term", "log entry with an impossible term"},
    Row{Anomaly::overlapping_changes, "overlapping-changes", "two membership changes in flight"},
    Row{Anomaly::learner_campaigned, "learner-campaigned", "a learner campaigned"},
    Row{Anomaly::non_atomic, "non-atomic", "non-atomic access to several keys"},
    Row{Anomaly::forgot_led_term, "forgot-led-term", "a leader forgot its term"},
    Row{Anomaly::behind_while_idle, "behind-while-idle", "a node stays behind in an idle cluster"},
    Row{Anomaly::lost_durable_entries, "lost-durable-entries", "a restart lost durable entries"},
    Row{Anomaly::rival_leaders, "rival-leaders", "several nodes claim to lead"},
};

const Row& row_of(Anomaly anomaly) {
    return *std::ranges::find(anomaly_rows, anomaly, &Row::anomaly);
}

}  // namespace

std::string_view name_of(Anomaly anomaly) {
    return row_of(anomaly).name;
}

std::string_view in_words(Anomaly anomaly) {
    return row_of(anomaly).words;
}

std::optional<Anomaly> find_anomaly(std::string_view name) {
    const auto* found = std::ranges::find(anomaly_rows, name, &Row::name);
    return found == anomaly_rows.end() ? std::nullopt : std::optional(found->anomaly);
}

std::span<const Anomaly> invariant_cases() {
    static constexpr std::array cases{Anomaly::committed_without_majority,
                                      Anomaly::committed_by_earlier_term,
                                      Anomaly::committed_two_entries,
                                      Anomaly::counted_on_lost_entries,
                                      Anomaly::other_configuration,
                                      Anomaly::disjoint_configurations,
                                      Anomaly::configured_too_early,
                                      Anomaly::leads_without_being_member,
                                      Anomaly::overlapping_changes,
                                      Anomaly::learner_campaigned,
                                      Anomaly::led_without_quorum,
                                      Anomaly::impossible_term,
                                      Anomaly::forgot_led_term,
                                      Anomaly::lost_durable_entries};
    return cases;
}

}  // namespace squall::checker
