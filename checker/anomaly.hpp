// The kinds of wrong that checks find, where a property can be violated in more than one way. The
// sentences of a finding are made from them; whoever groups, titles or explains failures goes by
// them and never by the words of a sentence.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace squall::checker {

enum class Anomaly : std::uint8_t {
    // What clients saw of an object.
    stale_read,           ///< A read missed what had been there before it began.
    lost_write,           ///< Something acknowledged is gone, and others built on that.
    unwritten_value,      ///< Nobody had written it by then.
    failed_took_effect,   ///< It had been answered that it never would.
    took_effect_twice,    ///< It was asked for once.
    held_by_two,          ///< A lock.
    wrongly_refused,      ///< A conditional write whose condition held.
    out_of_order,         ///< Something that began later took effect earlier.
    contradicting_reads,  ///< No one state explains both.
    unexplained,          ///< No order explains the operations, and none of the above fits.
    // The places in the log that answers name.
    place_taken_twice,
    places_of_no_log,
    place_against_time,
    result_against_place,
    // What leaders commit.
    committed_without_majority,
    committed_by_earlier_term,
    committed_two_entries,
    counted_on_lost_entries,
    // Who belongs to the cluster.
    other_configuration,         ///< A node goes by one that is not in its log.
    disjoint_configurations,     ///< Two that follow each other can decide without each other.
    configured_too_early,        ///< By a leader that has committed nothing of its own.
    leads_without_being_member,  ///< After that was committed.
    // Service after healing.
    nobody_served,
    one_node_does_not_serve,
    no_write_served,
    // Further rules of the dissertation.
    led_without_quorum,
    impossible_term,      ///< Of a log entry.
    overlapping_changes,  ///< Of the membership.
    learner_campaigned,
    // Operations on several keys.
    non_atomic,  ///< Each key alone is linearizable.
    // What nodes must remember.
    forgot_led_term,
    // Replication without new writes.
    behind_while_idle,
    // What a restart must keep.
    lost_durable_entries,
    // Roles after healing.
    rival_leaders,
};

/// "stale-read": for files.
[[nodiscard]] std::string_view name_of(Anomaly anomaly);

/// "stale read": for people, as the title of a failure.
[[nodiscard]] std::string_view in_words(Anomaly anomaly);

/// By its name.
[[nodiscard]] std::optional<Anomaly> find_anomaly(std::string_view name);

/// The cases of the trace invariants. Each can be ignored without hiding the others.
[[nodiscard]] std::span<const Anomaly> invariant_cases();

}  // namespace squall::checker
