#include "checker/dispatch.hpp"

#include <algorithm>
#include <atomic>
#include <new>
#include <thread>
#include <tuple>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "checker/earliest.hpp"
#include "checker/explain/abridged.hpp"
#include "checker/explain/explain.hpp"

namespace squall::checker {

namespace {

using history::CompactHistory;
using history::EventIndex;
using history::KeyPart;
using history::Operation;
using history::OperationId;

/// What a model with a known shape can object to, in a word.
std::uint64_t looks_of(const CompactHistory& history, const history::CompactOperation& operation) {
    const auto kind = [&](history::ValueId value) {
        return static_cast<std::uint64_t>(history.values.kind(value));
    };
    std::uint64_t looks = operation.function;
    looks = looks * 4 + static_cast<std::uint64_t>(operation.outcome);
    looks = looks * 4 + static_cast<std::uint64_t>(operation.applied);
    looks = looks * 4 + kind(operation.argument);
    looks = looks * 4 + kind(operation.second);
    looks = looks * 4 + kind(operation.result);
    return (looks * 2 + (operation.pair ? 1 : 0)) * 2 + (operation.any_result ? 1 : 0);
}

std::optional<std::string> rejected(const CompactHistory& history, const Model& model) {
    std::unordered_set<std::uint64_t> accepted;
    const bool by_looks = model.traits().shape != ObjectShape::other;
    for (OperationId id = 0; id < history.operations.size(); ++id) {
        if (by_looks && !accepted.insert(looks_of(history, history.operations[id])).second) {
            continue;
        }
        const Operation operation = history.expand(id);
        if (const auto problem = model.reject(operation)) {
            return fmt::format("{} does not fit model {}: {}",
                               name_of(operation),
                               model.name(),
                               abridged_text(*problem));
        }
    }
    return std::nullopt;
}

/// Where a violation is known, the part of the steps that goes into the search for earlier ones.
constexpr std::uint64_t part_for_earlier = 8;

/// Searches that run at once share the bytes; how many do must not change what each may use.
constexpr unsigned threads_max = 4;

class Dispatcher {
  public:
    Dispatcher(const CompactHistory& history, const Model& model, const CheckOptions& options)
        : history_(history),
          model_(model),
          options_(options),
          initial_(history.initial.value_or(model.initial())),
          parts_(history.by_key()),
          steps_left_(options.budget.steps) {
        for (const KeyPart& part : parts_.parts()) {
            if (!part.operations.empty()) {
                keys_.push_back({part, {}, {}, false, 0});
            }
        }
        // The cheapest may settle it.
        std::sort(keys_.begin(), keys_.end(), [&](const Key& a, const Key& b) {
            return std::forward_as_tuple(a.part.operations.size(), name(a)) <
                   std::forward_as_tuple(b.part.operations.size(), name(b));
        });
    }

    LinearizabilityResult run() {
        LinearizabilityResult result;
        result.operations = history_.operations.size();
        result.keys = keys_.size();
        if (auto problem = rejected(history_, model_)) {
            worsen(result, *problem);
            return result;
        }
        for (const EngineEntry& entry : engines()) {
            if (!asked(entry)) {
                continue;
            }
            if (entry.quick) {
                ask(undecided(), entry, options_.budget);
            } else if (find_earliest()) {
                ask_for_earlier(entry);
            } else {
                ask_with_shares(entry);
            }
        }
        while (find_earliest() && !explain_earliest(result)) {
        }
        finish(result);
        return result;
    }

  private:
    struct Key {
        KeyPart part;
        EngineResult result;
        KeyJudgement judgement;
        bool decided = false;
        std::uint64_t bytes_needed = 0;  ///< By an engine that was not given as many.

        bool compared = false;  ///< With the earliest violation.

        [[nodiscard]] bool bad() const { return judgement.verdict == Verdict::invalid; }
    };

    using Keys = std::vector<Key*>;

    [[nodiscard]] const std::string& name(const Key& key) const {
        return history_.keys.at(key.part.key);
    }

    [[nodiscard]] bool asked(const EngineEntry& entry) const {
        return options_.engine == EngineChoice::automatic || options_.engine == entry.engine;
    }

    Keys undecided() {
        Keys keys;
        for (Key& key : keys_) {
            if (!key.decided) {
                keys.push_back(&key);
            }
        }
        return keys;
    }

    [[nodiscard]] KeyProblem problem_of(const Key& key,
                                        EventIndex cut = history::never_completed) const {
        return {history_, key.part, model_, initial_, cut};
    }

    void judge(Key& key, const EngineEntry& entry, const Budget& share, EventIndex cut) const {
        try {
            key.result = entry.judge(problem_of(key, cut), share);
            key.result.witness = {};  // The engine has proved it.
        } catch (const std::bad_alloc&) {
            key.result = {};
            key.result.verdict = Verdict::unknown;
            key.result.reason = "there is not enough memory";
        }
        Spent& spent = key.judgement.spent;
        spent.steps += key.result.spent.steps;
        spent.bytes = std::max(spent.bytes, key.result.spent.bytes);
        key.judgement.reason = fmt::format("{}{} operations: {}",
                                           name(key).empty() ? "" : "key " + name(key) + " with ",
                                           key.part.operations.size(),
                                           key.result.reason);
        key.bytes_needed = std::max(key.bytes_needed, key.result.bytes_needed);
        if (key.bytes_needed > 0) {
            key.judgement.reason += fmt::format(
                "; a faster engine may decide it with {0} bytes (squall check --bytes {0})",
                key.bytes_needed);
        }
        if (!key.result.verdict) {
            return;
        }
        key.judgement.engine = entry.name;
        key.judgement.verdict = *key.result.verdict;
        key.decided = key.judgement.verdict != Verdict::unknown;
        if (key.decided) {
            key.judgement.reason.clear();
        }
    }

    /// Judges them all, also after a violation: an earlier one may follow.
    void ask(const Keys& keys,
             const EngineEntry& entry,
             const Budget& share,
             EventIndex cut = history::never_completed) {
        std::atomic<std::size_t> next{0};
        const auto work = [&] {
            for (std::size_t i = next++; i < keys.size(); i = next++) {
                judge(*keys[i], entry, share, cut);
            }
        };
        const unsigned threads = std::min(options_.threads, threads_max);
        std::vector<std::jthread> helpers;
        for (unsigned helper = 1; helper < threads && helper < keys.size(); ++helper) {
            helpers.emplace_back(work);
        }
        work();
    }

    void charge(const Keys& keys, std::vector<std::uint64_t>& before) {
        for (std::size_t i = 0; i < keys.size(); ++i) {
            const std::uint64_t spent = keys[i]->judgement.spent.steps - before[i];
            steps_left_ -= std::min(steps_left_, spent);
        }
    }

    /// An engine that may spend all it is given: a fair share for every key at first, so that one
    /// hard key does not leave the others unjudged; then half of what is left for each in turn,
    /// until a violation is found.
    void ask_with_shares(const EngineEntry& entry) {
        const Keys keys = undecided();
        std::uint64_t share = 0;
        if (keys.size() > 1) {
            share = steps_left_ / (keys.size() + 1);
            std::vector<std::uint64_t> before;
            for (const Key* key : keys) {
                before.push_back(key->judgement.spent.steps);
            }
            ask(keys, entry, {share, options_.budget.bytes / threads_max});
            charge(keys, before);
        }
        for (Key* key : undecided()) {
            if (steps_left_ / 2 <= share || any_bad()) {
                break;
            }
            std::vector<std::uint64_t> before{key->judgement.spent.steps};
            ask({key}, entry, {steps_left_ / 2, options_.budget.bytes});
            charge({key}, before);
        }
    }

    // ---- the earliest violation

    [[nodiscard]] bool any_bad() const { return std::ranges::any_of(keys_, &Key::bad); }

    [[nodiscard]] BadKey described(const Key& key) const {
        return {problem_of(key), key.result, key.judgement.engine};
    }

    /// Of the bad keys, the one whose violation was complete first. False if there is none.
    bool find_earliest() {
        std::vector<Key*> bad;
        std::vector<BadKey> described_ones;
        for (Key& key : keys_) {
            if (key.bad() && !key.compared) {
                key.compared = true;
                bad.push_back(&key);
                described_ones.push_back(described(key));
            }
        }
        if (!bad.empty() && !told_ && options_.violation_found) {
            options_.violation_found();
        }
        told_ = told_ || !bad.empty();
        if (auto found = earliest_violation(described_ones, violation_.completed, explaining_)) {
            earliest_ = bad[found->key];
            violation_ = std::move(found->violation);
        }
        return earliest_ != nullptr;
    }

    /// A violation is known. Of the keys that no quick engine could judge only earlier ones count.
    void ask_for_earlier(const EngineEntry& entry) {
        const Keys keys = undecided();
        const std::uint64_t share = steps_left_ / part_for_earlier / (keys.size() + 1);
        ask(keys, entry, {share, options_.budget.bytes / threads_max}, violation_.completed - 1);
        for (Key* key : keys) {
            if (!key->bad()) {
                key->judgement = {};  // Nobody has judged all of it.
                key->decided = true;
            }
        }
    }

    void finish(LinearizabilityResult& result) {
        for (Key& key : keys_) {
            const bool looked_at = key.decided || !key.judgement.reason.empty();
            if (!looked_at) {
                continue;
            }
            key.judgement.key = key.part.key;
            key.judgement.operations = key.part.operations.size();
            result.spent.steps += key.judgement.spent.steps;
            result.spent.bytes = std::max(result.spent.bytes, key.judgement.spent.bytes);
            if (key.judgement.verdict == Verdict::unknown) {
                worsen(result, key.judgement.reason);
            }
        }
        for (Key& key : keys_) {
            if (key.judgement.operations != 0) {
                if (!key.judgement.engine.empty()) {
                    ++result.keys_by_engine[std::string(key.judgement.engine)];
                }
                result.judgements.push_back(std::move(key.judgement));
            }
        }
    }

    static void worsen(LinearizabilityResult& result, const std::string& reason) {
        if (result.verdict == Verdict::valid) {
            result.verdict = Verdict::unknown;
            result.reason = reason;
        }
    }

    /// False if the engine that found the violation was wrong. Then it does not count.
    bool explain_earliest(LinearizabilityResult& result) {
        Key& key = *std::exchange(earliest_, nullptr);
        const Violation violation = std::exchange(violation_, {});
        result.counterexample = explain_violation(described(key), violation, explaining_);
        if (result.counterexample) {
            result.verdict = Verdict::invalid;
            result.reason = result.counterexample->sentence;
            return true;
        }
        key.judgement.verdict = Verdict::unknown;
        key.judgement.reason = fmt::format(
            "key {}: engine {} and brute force contradict each other; this is a bug of "
            "the checker",
            name(key),
            key.judgement.engine);
        for (Key& other : keys_) {
            other.compared = false;
        }
        return false;
    }

    const CompactHistory& history_;
    const Model& model_;
    const CheckOptions& options_;
    Model::State initial_;
    history::KeyParts parts_;
    std::vector<Key> keys_;
    std::uint64_t steps_left_;
    ExplainOptions explaining_{options_.budget, options_.engine};
    bool told_ = false;  ///< That there is a violation.
    Key* earliest_ = nullptr;
    Violation violation_;  ///< Of `earliest_`.
};

}  // namespace

LinearizabilityResult dispatch(const CompactHistory& history,
                               const Model& model,
                               const CheckOptions& options) {
    return Dispatcher(history, model, options).run();
}

}  // namespace squall::checker
