#include "checker/search/search.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "checker/search/depth_first.hpp"
#include "checker/search/input.hpp"
#include "checker/search/layered_search.hpp"

namespace squall::checker {

namespace {

/// Steps of a search's first turn; turns become longer.
constexpr std::uint64_t first_turn = 4096;
/// The part of the steps after which the tireless search is asked: most histories are settled by
/// then. And the part that it may take.
constexpr std::uint64_t opening_part = 256;
constexpr std::uint64_t tireless_part = 8;
/// A larger layer is no beginning for the depth-first search.
constexpr std::size_t roots_max = 1024;

/// The two searches, taking turns: deterministic, in one thread. Where the layered one is further
/// than any explanation that the depth-first one has found, the latter goes on from there.
class Race {
  public:
    Race(SearchInput& input, std::uint64_t bytes, SearchMethod method)
        : input_(input), bytes_(bytes) {
        if (method != SearchMethod::depth_first) {
            layered_.emplace(input);
        }
        if (method != SearchMethod::layered) {
            depth_first_.emplace(input);
        }
    }

    /// Until so many steps are spent in all. Goes on where it stopped before.
    std::optional<Verdict> run(std::uint64_t steps) {
        steps_ = steps;
        std::optional<Verdict> verdict;
        for (; !verdict && (layered_ || depth_first_); turn_ *= 2) {
            if (layered_) {
                verdict = take_turn(*layered_, turn_);
                explained_ = std::max(explained_, layered_->position());
            }
            if (!verdict && depth_first_) {
                catch_up();
                verdict = take_turn(*depth_first_, turn_);
                explained_ = std::max(explained_, depth_first_->deepest());
            }
            if (spent_.steps >= steps_) {
                break;
            }
            drop_those_without_room();
        }
        return verdict;
    }

    [[nodiscard]] const Spent& spent() const { return spent_; }

    /// Events that some order explains, from the first on.
    [[nodiscard]] std::size_t explained() const { return explained_; }

  private:
    template <class Search>
    std::optional<Verdict> take_turn(Search& search, std::uint64_t turn) {
        const std::uint64_t before = search.steps();
        const std::uint64_t left = steps_ - std::min(steps_, spent_.steps);
        const auto verdict = search.run(std::min(turn, left), room());
        spent_.steps += search.steps() - before;
        spent_.bytes = std::max<std::uint64_t>(spent_.bytes,
                                               input_.bytes() + (layered_ ? layered_->bytes() : 0) +
                                                   (depth_first_ ? depth_first_->bytes() : 0));
        return verdict;
    }

    /// For one search. The input grows too, as states are found.
    [[nodiscard]] std::size_t room() const {
        const std::uint64_t left = bytes_ - std::min(bytes_, input_.bytes());
        return layered_ && depth_first_ ? left / 2 : left;
    }

    void catch_up() {
        if (!layered_ || layered_->position() <= depth_first_->deepest()) {
            return;
        }
        const std::vector<Word> rows = layered_->layer(roots_max);
        if (!rows.empty()) {
            depth_first_->restart(layered_->position(), rows);
        }
    }

    /// One that has no room left leaves its own to the other.
    void drop_those_without_room() {
        if (layered_ && layered_->out_of_room()) {
            layered_.reset();
        } else if (depth_first_ && depth_first_->out_of_room()) {
            depth_first_.reset();
        }
    }

    SearchInput& input_;
    std::uint64_t bytes_;
    std::uint64_t steps_ = 0;
    std::optional<LayeredSearch> layered_;
    std::optional<DepthFirstSearch> depth_first_;
    std::size_t explained_ = 0;
    std::uint64_t turn_ = first_turn;
    Spent spent_;
};

/// Every real order is among those that it allows, so that its *invalid* is right; that it finds
/// one means nothing.
EngineResult search_tirelessly(SearchInput& input, const Budget& budget) {
    EngineResult result;
    if (!input.effects) {
        result.verdict = Verdict::unknown;
        result.reason = "the object would grow without bound";
        return result;
    }
    input.tireless = true;
    Race race(input, budget.bytes, SearchMethod::race);
    const bool refuted = race.run(budget.steps) == Verdict::invalid;
    input.tireless = false;
    result.verdict = refuted ? Verdict::invalid : Verdict::unknown;
    result.reason = refuted ? "" : "operations of unknown outcome may explain it";
    result.spent = race.spent();
    return result;
}

/// "steps are spent (50000000): 812 of 1000 completions are explained".
std::string what_ran_out(const SearchInput& input,
                         const Race& race,
                         const Spent& spent,
                         const Budget& budget) {
    const auto completes = [](const SearchEvent& event) {
        return event.type == SearchEvent::Type::complete;
    };
    const auto explained = input.events.begin() + static_cast<std::ptrdiff_t>(race.explained());
    const bool steps = spent.steps >= budget.steps;
    return fmt::format(
        "{} of the search are spent ({}): the first {} of {} completions of the key "
        "can be explained",
        steps ? "the steps" : "the bytes",
        steps ? budget.steps : budget.bytes,
        std::count_if(input.events.begin(), explained, completes),
        std::count_if(input.events.begin(), input.events.end(), completes));
}

}  // namespace

EngineResult search(const KeyProblem& problem, const Budget& budget, SearchMethod method) {
    SearchInput input(problem);
    if (method == SearchMethod::tireless) {
        return search_tirelessly(input, budget);
    }
    EngineResult result;
    Race race(input, budget.bytes, method);
    const bool may_tire = method == SearchMethod::race && input.effects && input.lanes > 0;
    std::optional<Verdict> verdict = race.run(budget.steps / (may_tire ? opening_part : 1));
    Spent others;
    if (!verdict && may_tire) {
        const std::uint64_t held = race.spent().bytes - input.bytes();
        const EngineResult refuted = search_tirelessly(
            input, {budget.steps / tireless_part, budget.bytes - std::min(budget.bytes, held)});
        others = refuted.spent;
        verdict = refuted.verdict == Verdict::invalid ? refuted.verdict
                                                      : race.run(budget.steps - others.steps);
    }
    result.verdict = verdict.value_or(Verdict::unknown);
    result.spent = {race.spent().steps + others.steps, std::max(race.spent().bytes, others.bytes)};
    if (!verdict) {
        result.reason = what_ran_out(input, race, result.spent, budget);
    } else if (verdict == Verdict::invalid && race.explained() > 0) {
        // The layered search has already moved past the completion that emptied its layer.
        result.stuck_at = input.events[race.explained() - 1].index;
    }
    return result;
}

}  // namespace squall::checker
