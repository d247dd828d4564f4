#include "checker/etcd/order_search.hpp"

#include <algorithm>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include <fmt/format.h>

#include "checker/etcd/findings.hpp"
#include "checker/etcd/watch_rules.hpp"
#include "history/assert.hpp"
#include "history/random.hpp"

namespace squall::checker::etcd {
namespace {

/// One application of a request costs about as much as this many steps of the other engines.
constexpr std::uint64_t steps_per_move = 8;
constexpr std::uint64_t bytes_per_state = 64;
constexpr std::uint64_t bytes_per_change = 256;

using Calls = std::vector<const Call*>;

bool changes_keys(const Request& request) {
    const auto mutates = [](const Step& step) { return step.kind != Step::Kind::range; };
    return request.kind == Request::Kind::revoke ||
           std::ranges::any_of(request.on_success, mutates) ||
           std::ranges::any_of(request.on_failure, mutates);
}

bool is_about_leases_or_compaction(const Request& request) {
    return request.kind != Request::Kind::range && request.kind != Request::Kind::transaction;
}

class OrderSearch {
  public:
    OrderSearch(const Report& report, const SearchOptions& options)
        : report_(report), options_(options), watched_(report, options.watches) {
        for (const Call& call : report.calls) {
            add(call);
        }
        for (Calls* calls : {&answered_, &writers_, &others_}) {
            std::ranges::stable_sort(*calls, {}, &Call::called);
        }
        for (std::size_t i = 0; i < answered_.size(); ++i) {
            pending_.insert(pending_.end(), i);
        }
        horizon_ = std::min<std::int64_t>(std::max(horizon_, watched_.last_revision()),
                                          std::ssize(report.calls) + 1);
    }

    SearchResult run() {
        if (!fits_revision(&finding_)) {
            return {*finding_};
        }
        path_.emplace_back();
        enter();
        while (!path_.empty()) {
            if (pending_.empty() && store_.revision() >= watched_.last_revision()) {
                return {Check{}, store_.revision()};
            }
            if (steps_ > options_.budget.steps ||
                seen_.size() * bytes_per_state +
                        (path_.size() + store_.mark().key_changes) * bytes_per_change >
                    options_.budget.bytes) {
                return {out_of_budget(), furthest_revision_};
            }
            if (!advance()) {
                retreat();
            }
        }
        SQUALL_ASSERT(finding_.has_value());
        return {*finding_, furthest_revision_};
    }

  private:
    /// A state on the current path, and how many of its moves were tried.
    struct Frame {
        Store::Mark before;  ///< The store before the move that led here.
        const Call* move = nullptr;
        std::optional<std::size_t> answered;  ///< The move's place in `answered_`.
        std::vector<std::size_t> choices;     ///< The answered calls that real time allows next.
        std::size_t writers = 0;              ///< So many of `writers_` may come next.
        std::size_t others = 0;
        std::size_t tried = 0;
        bool forced = false;  ///< It has one move, or was visited before.
    };

    void add(const Call& call) {
        const Request& request = call.request;
        const Response& response = call.response;
        if (response.kind == Response::Kind::unknown) {
            if (changes_keys(request)) {
                writers_.push_back(&call);
            }
            if (is_about_leases_or_compaction(request)) {
                others_.push_back(&call);
            }
            return;
        }
        answered_.push_back(&call);
        horizon_ = std::max({horizon_, response.revision.value_or(0), request.revision});
        if (response.revision) {
            ++needed_[*response.revision];
        }
        if (created_revision(call)) {
            claimed_.insert(*response.revision);
        }
        if (request.kind == Request::Kind::range && request.revision != 0 &&
            response.kind == Response::Kind::complete && !response.results.empty()) {
            historical_[request.revision].push_back(&call);
        }
        for (const Result& result : response.results) {
            for (const auto& [key, entry] : result.entries) {
                modified_.try_emplace(entry.modified, &key);
                horizon_ = std::max(horizon_, entry.modified);
            }
        }
    }

    [[nodiscard]] bool is_needed(std::int64_t revision) const {
        const auto found = needed_.find(revision);
        return found != needed_.end() && found->second > 0;
    }

    /// Compares the store, which has just reached its revision, with what others saw of it.
    bool fits_revision(std::optional<Check>* why) {
        const std::int64_t revision = store_.revision();
        steps_ += watched_.size() / 16;
        const auto reads = historical_.find(revision);
        for (const Call* read :
             reads == historical_.end() ? std::span<const Call* const>() : reads->second) {
            const Step& step = read->request.on_success.front();
            const Result expected = store_.range(step);
            if (!same_result(step, read->response.results.front(), expected, report_)) {
                if (why != nullptr) {
                    *why =
                        wrong_response(*read,
                                       {.revision = read->response.revision, .results = {expected}},
                                       revision,
                                       report_);
                }
                return false;
            }
        }
        return watched_.agree(revision, events_, why);
    }

    /// Applies the call, and returns whether all is well. The caller rewinds the store otherwise.
    bool fits(const Call& call, std::optional<Check>* why) {
        steps_ += steps_per_move;
        const Store::Mark before = store_.mark();
        const std::uint64_t hash = store_.hash();
        const Response expected = store_.apply(call.request, events_);
        const bool answered = call.response.kind != Response::Kind::unknown;
        if (answered && !same_response(call, expected, report_)) {
            if (why != nullptr) {
                *why = wrong_response(call, expected, before.revision, report_);
            }
            return false;
        }
        if (events_.empty()) {
            return answered || store_.hash() != hash;
        }
        if (const auto key = modified_.find(store_.revision());
            !answered && key != modified_.end() &&
            std::ranges::count(events_, *key->second, &WatchEvent::key) == 0) {
            return false;
        }
        return !is_needed(before.revision) && fits_revision(why);
    }

    /// Lists the moves of the state at the end of the path.
    void enter() {
        Frame& frame = path_.back();
        std::int64_t first_return = INT64_MAX;
        for (const std::size_t place : pending_) {
            const Call& call = *answered_[place];
            if (call.called > first_return) {
                break;
            }
            ++steps_;
            first_return = std::min(first_return, call.returned);
            if (observes_now(call)) {
                frame.choices = {place};
                frame.forced = true;
                return;
            }
            frame.choices.push_back(place);
        }
        if (!seen_.insert(history::mix(store_.hash()) + taken_hash_).second) {
            frame.choices.clear();
            frame.forced = true;
            return;
        }
        const auto begun = [&](const Calls& calls) {
            const auto end = std::ranges::upper_bound(calls, first_return, {}, &Call::called);
            return static_cast<std::size_t>(end - calls.begin());
        };
        const std::int64_t revision = store_.revision();
        const bool may_write =
            revision < horizon_ && !is_needed(revision) && !claimed_.contains(revision + 1);
        frame.writers = may_write ? begun(writers_) : 0;
        frame.others = begun(others_);
    }

    /// A call that fits now and could change nothing later loses nothing by going first.
    bool observes_now(const Call& call) {
        const bool refused = call.response.kind == Response::Kind::compacted ||
                             call.response.kind == Response::Kind::future_revision;
        if (!refused && (call.response.revision != store_.revision() ||
                         is_about_leases_or_compaction(call.request))) {
            return false;
        }
        const Store::Mark before = store_.mark();
        const bool fitting = fits(call, nullptr);
        store_.rewind(before);
        return fitting;
    }

    /// The latest request without a response is the most likely one to have taken effect.
    [[nodiscard]] const Call& move_of(const Frame& frame, std::size_t number) const {
        if (number < frame.choices.size()) {
            return *answered_[frame.choices[number]];
        }
        number -= frame.choices.size();
        return number < frame.writers ? *writers_[frame.writers - 1 - number]
                                      : *others_[frame.writers + frame.others - 1 - number];
    }

    /// Returns false if the last state has no further move.
    bool advance() {
        Frame& frame = path_.back();
        const Store::Mark before = store_.mark();
        while (frame.tried < frame.choices.size() + frame.writers + frame.others) {
            const std::size_t number = frame.tried++;
            const Call& call = move_of(frame, number);
            const bool answered = number < frame.choices.size();
            const bool as_writer = !answered && number < frame.choices.size() + frame.writers;
            if (!used_.contains(&call) && fits(call, nullptr) &&
                (answered || as_writer == !events_.empty())) {
                const auto place = answered ? std::optional(frame.choices[number]) : std::nullopt;
                Frame& next = path_.emplace_back();
                next.before = before;
                next.move = &call;
                next.answered = place;
                toggle(next, true);
                enter();
                return true;
            }
            store_.rewind(before);
        }
        return false;
    }

    void toggle(const Frame& frame, bool taken) {
        const Call& call = *frame.move;
        if (!frame.answered && options_.relaxed) {
            return;
        }
        taken_hash_ ^= history::mix(static_cast<std::uint64_t>(&call - report_.calls.data()) + 1);
        if (frame.answered && taken) {
            pending_.erase(*frame.answered);
        } else if (frame.answered) {
            pending_.insert(*frame.answered);
        } else if (taken) {
            used_.insert(&call);
        } else {
            used_.erase(&call);
        }
        if (call.response.revision) {
            needed_[*call.response.revision] += taken ? -1 : 1;
        }
    }

    void retreat() {
        const Frame& frame = path_.back();
        const std::pair depth(answered_.size() - pending_.size(), store_.revision());
        if (!frame.forced && (!finding_ || depth > deepest_)) {
            deepest_ = depth;
            furthest_revision_ = store_.revision();
            finding_ = explain(frame);
        }
        if (frame.move != nullptr) {
            toggle(frame, false);
            store_.rewind(frame.before);
        }
        path_.pop_back();
    }

    std::optional<Check> objection_to(const Call& call) {
        const Store::Mark before = store_.mark();
        std::optional<Check> why;
        static_cast<void>(fits(call, &why));
        store_.rewind(before);
        return why;
    }

    /// Says why the search cannot continue. The call with the lowest revision is the one that is
    /// due.
    Check explain(const Frame& frame) {
        const std::int64_t revision = store_.revision();
        Calls due;
        for (const std::size_t place : frame.choices) {
            due.push_back(answered_[place]);
        }
        std::ranges::stable_sort(due, {}, [&](const Call* call) {
            return std::tuple(call->response.revision.value_or(revision + 1),
                              !created_revision(*call));
        });
        for (const Call* call : due) {
            const std::int64_t claim = call->response.revision.value_or(revision);
            const bool its_turn =
                claim <= revision || (claim == revision + 1 && frame.writers == 0);
            if (std::optional<Check> why = its_turn ? objection_to(*call) : std::nullopt) {
                return std::move(*why);
            }
        }
        for (std::size_t i = 0; i < frame.writers; ++i) {
            const Call& call = move_of(frame, frame.choices.size() + i);
            if (std::optional<Check> why =
                    used_.contains(&call) ? std::nullopt : objection_to(call)) {
                return std::move(*why);
            }
        }
        if (due.empty()) {
            return violation(
                "watch",
                fmt::format("a watch delivered an event at revision {}, but no request "
                            "can have created revision {}",
                            watched_.last_revision(),
                            revision + 1));
        }
        return violation("linearizable",
                         fmt::format("no request can have created revision {}, which {} requires",
                                     revision + 1,
                                     text_of(*due.front())),
                         {due.front()});
    }

    [[nodiscard]] Check out_of_budget() const {
        Check check;
        check.verdict = Verdict::unknown;
        check.reason = fmt::format(
            "the search ran out of its budget near revision {}, among {} writes without a "
            "response; "
            "raise --steps or --bytes",
            std::max(furthest_revision_, store_.revision()),
            writers_.size());
        return check;
    }

    const Report& report_;
    const SearchOptions& options_;
    const WatchedEvents watched_;
    Calls answered_;  ///< These three are in the order of their calls.
    Calls writers_;   ///< Without a response; they may create a revision.
    Calls others_;    ///< Without a response; they may change leases or compact.
    std::unordered_set<std::int64_t> claimed_;  ///< The revisions that `answered_` created.
    std::unordered_map<std::int64_t, Calls> historical_;
    std::unordered_map<std::int64_t, const std::string*> modified_;  ///< A key that it wrote.
    std::int64_t horizon_ = 1;  ///< No later revision matters, or can exist.

    Store store_;
    std::vector<WatchEvent> events_;  ///< Of the last application.
    std::vector<Frame> path_;
    std::set<std::size_t> pending_;                          ///< Places in `answered_`.
    std::unordered_map<std::int64_t, std::int64_t> needed_;  ///< Counts `pending_` by revision.
    std::unordered_set<const Call*> used_;                   ///< The calls without a response.
    std::uint64_t taken_hash_ = 0;
    std::unordered_set<std::uint64_t> seen_;
    std::uint64_t steps_ = 0;

    std::optional<Check> finding_;  ///< Of the deepest dead end.
    std::pair<std::size_t, std::int64_t> deepest_;
    std::int64_t furthest_revision_ = 1;
};

}  // namespace

SearchResult search_order(const Report& report, const SearchOptions& options) {
    return OrderSearch(report, options).run();
}

}  // namespace squall::checker::etcd
