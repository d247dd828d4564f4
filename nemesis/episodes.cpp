#include "nemesis/episodes.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <set>

#include <fmt/format.h>

#include "history/assert.hpp"
#include "history/random.hpp"
#include "nemesis/timetable.hpp"
#include "nemesis/topology.hpp"

namespace squall::nemesis {

namespace {

constexpr std::size_t together_max = 3;
constexpr std::size_t staged_one_in = 4;  ///< Episodes.

// In election timeouts.
constexpr double episode_shortest = 5;  ///< With its rest.
constexpr double episode_usual = 10;    ///< With its rest.
constexpr double episode_room = 12;     ///< Enough for a subset restart or a ramp.
constexpr double usual_interval = 1.25;
constexpr double inner_interval = 0.3;
constexpr double rest_shortest = 1;

// Shares of the episodes.
constexpr double failover_share = 0.85;
constexpr double slow_share = 0.75;
constexpr double member_share = 0.7;
constexpr double focus_share = 0.5;
constexpr double held_share = 0.7;
constexpr double brief_share = 0.6;

/// A process needs some time to start, however fast its elections are.
Duration episode_unit(Duration election_timeout) {
    return std::max<Duration>(election_timeout, std::chrono::milliseconds(200));
}

Duration::rep episodes_for(std::size_t classes) {
    return static_cast<Duration::rep>((classes + together_max - 1) / together_max);
}

class EpisodeWriter {
  public:
    EpisodeWriter(std::span<const FaultClass* const> classes, const ScheduleParameters& parameters)
        : classes_(classes),
          run_(parameters),
          unit_(episode_unit(parameters.election_timeout)),
          stream_(parameters.seed, "nemesis/episodes") {
        // A long interval must not cost a class its turn.
        run_.interval =
            std::min(run_.interval, run_.length / (2 * episodes_for(classes.size()) + 2));
        run_.rot = run_.rot && std::ranges::none_of(classes, [](const auto* fault_class) {
                       return fault_class->needs().changes_members();
                   });
    }

    std::vector<PlannedFault> write() && {
        start_ = std::max(scaled(run_.interval, between(0.3, 0.7)), Time(1));
        while (start_ + unit_ < run_.length) {
            const Duration length = scaled(run_.interval, between(0.3, 1.7));
            end_ = start_;
            if (!add_staged_change()) {
                add_episode(std::min(length, time_left() / 2));
            }
            const Duration wanted =
                run_.interval > usual_episode_interval(unit_) ? end_ - start_ : run_.interval;
            const Duration rest =
                std::min(scaled(wanted, between(0.7, 1.3)), start_ + time_left() - end_);
            start_ = end_ + std::max(rest, scaled(unit_, rest_shortest));
        }
        std::ranges::stable_sort(faults_, {}, &PlannedFault::at);
        return numbered(std::move(faults_), run_.first_id);
    }

  private:
    double between(double low, double high) {
        return low + (high - low) * stream_.unit(0, drawn_++);
    }

    bool chance(double share) { return between(0, 1) < share; }

    std::size_t below(std::size_t end) { return stream_.below(end, 0, drawn_++); }

    [[nodiscard]] std::size_t unseen() const { return classes_.size() - seen_.size(); }

    /// Excludes the time for the classes that have had no episode.
    [[nodiscard]] Duration time_left() const {
        return run_.length - start_ - episodes_for(unseen()) * scaled(unit_, episode_shortest);
    }

    /// Classes come in shuffled rounds.
    const FaultClass* next_class() {
        if (round_.empty()) {
            round_.assign(classes_.begin(), classes_.end());
        }
        const FaultClass* next = round_[below(round_.size())];
        std::erase(round_, next);
        return next;
    }

    /// Returns one of the named classes that the run has, or null.
    const FaultClass* one_of(std::initializer_list<std::string_view> names) {
        std::vector<const FaultClass*> found;
        for (const std::string_view name : names) {
            std::ranges::copy_if(classes_, std::back_inserter(found), [name](const auto* each) {
                return each->name() == name;
            });
        }
        return found.empty() ? nullptr : found[below(found.size())];
    }

    /// Returns whether the class is new to the episode and has room in it.
    bool admit(const FaultClass* fault_class) {
        if (fault_class == nullptr || present_.size() == together_max ||
            std::ranges::count(present_, fault_class) > 0) {
            return false;
        }
        present_.push_back(fault_class);
        return true;
    }

    /// Failovers hit a change of members in its middle. These episodes cover the two other cases in
    /// turn: a change that cannot commit, and faults after a completed one. Returns whether one was
    /// due.
    bool add_staged_change() {
        const FaultClass* member = one_of({"member"});
        if (!proven_.contains(member) || one_of({"partition"}) == nullptr ||
            time_left() < 2 * scaled(unit_, episode_usual) || turn_++ % staged_one_in != 0) {
            return false;
        }
        const auto add = [this](const char* name,
                                const char* shape,
                                double at,
                                double length,
                                const Nodes& nodes = {}) {
            append({.name = name,
                    .shape = shape,
                    .at = start_ + scaled(unit_, at),
                    .duration = scaled(unit_, length),
                    .draw = stream_.bits(0, drawn_++),
                    .nodes = nodes});
        };
        const Nodes subject{static_cast<NodeId>(1 + below(run_.nodes))};
        const std::size_t staged = turn_ / staged_one_in;
        if (staged % 2 == 0) {
            // A leader that returns soon has its log repaired, and a later one gets a snapshot.
            add("partition", "leader", 0, staged % 4 == 0 ? between(7, 8) : between(1, 1.3));
            add("member", "remove", 0.05, 0.35, subject);
            return true;
        }
        add("member", staged % 4 == 1 ? "demote" : "remove", 0, 6, subject);
        add("partition", "one", between(1.5, 2), 1.5, subject);
        if (one_of({"kill"}) != nullptr) {
            add("kill", "all", between(3.5, 4), 0.2);
        }
        return true;
    }

    void add_episode(Duration length) {
        present_.clear();
        focus_ = chance(focus_share) ? static_cast<NodeId>(1 + below(run_.nodes)) : 0;
        const Duration cycle = std::max(scaled(unit_, episode_usual), scaled(run_.interval, 2.5));
        const auto left =
            static_cast<std::size_t>(std::max<Duration::rep>((run_.length - start_) / cycle, 1));
        const std::size_t due =
            std::clamp<std::size_t>((unseen() + left - 1) / left, 1, together_max);
        while (present_.size() < due) {
            admit(*seen_.insert(next_class()).first);
        }
        // Changes of members have many more states than the other faults.
        if (chance(member_share)) {
            admit(one_of({"member", "member", "member", "transfer"}));
        }
        for (const FaultClass* each : present_) {
            add_class(*each, length, !proven_.insert(each).second);
        }
        // These arrange their own failovers, which other faults can spoil.
        if (!faults_.empty() &&
            (faults_.back().shape == "subset-restart" || faults_.back().name == "ramp") &&
            chance(0.5)) {
            return;
        }
        if (const FaultClass* each = one_of(
                {"partition", "partition", "partition", "partition", "kill", "pause", "pause"});
            chance(failover_share)) {
            // Faults of one class do not overlap.
            const bool present = std::ranges::count(present_, each) > 0;
            if (present || admit(each)) {
                add_failovers(*each, !present && chance(0.8) ? start_ : end_);
            }
        }
        if (chance(slow_share) && admit(one_of({"packet"}))) {
            add_slow_links();
        }
    }

    /// Repeats the class for about `length`. Its last injection may take longer.
    void add_class(const FaultClass& fault_class, Duration length, bool proven) {
        const Duration room =
            fault_class.name() == "catch-up"
                ? run_.length
                : std::max({scaled(unit_, episode_room),
                            2 * length,
                            run_.length / static_cast<Duration::rep>(classes_.size())});
        ScheduleParameters part = run_;
        part.seed = stream_.bits(0, drawn_++);
        part.length = std::max(std::min(room, time_left()), unit_);
        part.interval = scaled(unit_, inner_interval);
        // Brief faults end while the cluster still reacts to them. These need their length.
        constexpr std::array<std::string_view, 3> staged{"ramp", "corrupt", "catch-up"};
        part.election_timeout =
            proven && std::ranges::count(staged, fault_class.name()) == 0 && chance(brief_share)
                ? scaled(unit_, 0.4)
                : unit_;
        part.episode = true;
        part.proven = proven;
        part.rot = run_.rot && !proven;  // Each seed chooses another minority.
        part.last_start = length;
        part.held = chance(held_share) ? length : Time{};
        std::vector<PlannedFault> own = fault_class.schedule(part);
        const Duration shift = own.empty() ? Duration{} : start_ - own.front().at;
        for (PlannedFault& fault : own) {
            constexpr std::array<std::string_view, 6> single{
                "one", "remove", "replace", "demote", "follower", "anybody"};
            if (focus_ != 0 && proven && fault.nodes.empty() && !fault.continues &&
                std::ranges::count(single, fault.shape) > 0) {
                fault.nodes = {focus_};
            }
            fault.at += shift;
            append(std::move(fault));
        }
    }

    /// Most bugs need a change of leader in the middle of something else, so the leader fails a
    /// few messages after the other faults begin or end. Often its successor fails too.
    void add_failovers(const FaultClass& fault_class, Time at) {
        constexpr std::array cuts{"leader",
                                  "leader",
                                  "leader",
                                  "leader",
                                  "mute-leader",
                                  "deaf-leader",
                                  "leader-from-one"};
        at += scaled(unit_, between(0, 0.7) * between(0, 1));
        for (std::size_t count = 1 + below(3); count > 0; --count) {
            // Most leaders return during the election or just after it.
            const Duration duration =
                scaled(unit_, chance(0.15) ? between(5, 8) : between(0.8, 1.8));
            if (at + duration > start_ + time_left()) {
                return;
            }
            append({.name = std::string(fault_class.name()),
                    .shape =
                        fault_class.name() == "partition" ? cuts.at(below(cuts.size())) : "leader",
                    .at = at,
                    .duration = duration,
                    .draw = stream_.bits(0, drawn_++)});
            at += duration;
        }
    }

    /// On loopback, an election or a commit takes a millisecond. Slow links give a second candidate
    /// or another fault the time to interfere.
    void add_slow_links() {
        const auto delay = std::chrono::ceil<std::chrono::milliseconds>(
            scaled(run_.election_timeout, between(0.04, 0.2)));
        const Nodes all = all_nodes(run_);
        LinkFault links;
        for (const Link& link : one_way(all, all)) {
            links.rules[link].delay = delay;
        }
        const Time at = std::max(start_ - delay / 4, Time(1));
        append({.name = "packet",
                .shape = "delay",
                .at = at,
                .duration = std::min(end_ + unit_ / 2, run_.length) - at,
                .nodes = all,
                .action = std::move(links),
                .detail = fmt::format("delay {} ms on all links", delay.count())});
    }

    void append(PlannedFault fault) {
        SQUALL_ASSERT(fault.at > Time{});  // Entries at time 0 belong to the first start.
        end_ = std::max(end_, fault.at + fault.duration);
        faults_.push_back(std::move(fault));
    }

    std::span<const FaultClass* const> classes_;
    ScheduleParameters run_;
    Duration unit_;
    history::Stream stream_;
    std::uint64_t drawn_ = 0;
    std::size_t turn_ = 0;  ///< Counts the episodes that could have been staged.
    std::vector<const FaultClass*> round_;
    std::set<const FaultClass*> seen_;    ///< Have had their turn in a round.
    std::set<const FaultClass*> proven_;  ///< Have been scheduled at all.
    std::vector<PlannedFault> faults_;
    // The current episode.
    Time start_{};
    Time end_{};
    std::vector<const FaultClass*> present_;
    NodeId focus_ = 0;  ///< Faults of a single node meet on this one, unless it is 0.
};

}  // namespace

bool fits_episodes(std::size_t classes, Duration length, Duration election_timeout) {
    return classes > 0 && length >= (episodes_for(classes) + 1) *
                                        scaled(episode_unit(election_timeout), episode_shortest);
}

Duration usual_episode_interval(Duration election_timeout) {
    return scaled(episode_unit(election_timeout), usual_interval);
}

Duration episode_gap(Duration election_timeout) {
    return scaled(episode_unit(election_timeout), 0.75 * rest_shortest);
}

std::vector<PlannedFault> make_episodes(std::span<const FaultClass* const> classes,
                                        const ScheduleParameters& parameters) {
    return classes.empty() ? std::vector<PlannedFault>()
                           : EpisodeWriter(classes, parameters).write();
}

}  // namespace squall::nemesis
