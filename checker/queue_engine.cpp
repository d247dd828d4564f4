#include "checker/queue_engine.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "checker/growing.hpp"

namespace squall::checker {

namespace {

using history::CompactOperation;
using history::EventIndex;
using history::never_completed;
using history::OperationId;
using history::ValueId;

struct Element {
    Standing put;
    Standing taken;  ///< Never completed: it was not.
    /// When it was taken at the earliest.
    EventIndex gone = never_completed;
};

/// Events between which the queue holds something, whatever the order.
struct Filled {
    EventIndex from = 0;
    EventIndex to = 0;
};

class QueueEngine {
  public:
    explicit QueueEngine(const KeyProblem& problem) : problem_(problem) {}

    EngineResult run() {
        const ObjectShape shape = problem_.model.traits().shape;
        if (shape != ObjectShape::queue && shape != ObjectShape::unordered_queue) {
            return not_applicable("the model is not a queue");
        }
        const auto* initial = problem_.initial.as_list();
        if (initial == nullptr || !initial->empty()) {
            return not_applicable("the queue is not initially empty");
        }
        if (take_puts() && take_takes()) {
            leave_out_what_nobody_saw();
            if (shape == ObjectShape::queue) {
                give_away_what_is_missing();
                judge();
            } else {
                judge_unordered();
            }
        }
        return std::move(result_);
    }

  private:
    bool is_put(const CompactOperation& operation) const {
        return problem_.history.functions.at(operation.function) == "enqueue";
    }

    /// False, for `return`.
    bool invalid(std::vector<OperationId> conflict) {
        result_.verdict = Verdict::invalid;
        result_.conflict = std::move(conflict);
        return false;
    }

    template <typename Do>
    bool each(bool puts, const Do& act) {
        for (const OperationId id : problem_.part.operations) {
            const CompactOperation& operation = problem_.history.operations[id];
            const auto standing = standing_at(problem_.history, id, problem_.cut);
            if (standing && is_put(operation) == puts) {
                ++result_.spent.steps;
                if (!act(operation, *standing)) {
                    return false;
                }
            }
        }
        return true;
    }

    bool take_puts() {
        return each(true, [this](const CompactOperation& operation, const Standing& standing) {
            const bool fresh = by_value_.emplace(operation.argument, elements_.size()).second;
            if (!fresh) {
                result_ = not_applicable("an element is enqueued twice");
                return false;
            }
            elements_.push_back({.put = standing});
            return true;
        });
    }

    bool take_takes() {
        return each(false, [this](const CompactOperation& operation, const Standing& standing) {
            if (!standing.certain()) {
                unknown_.push_back(standing.invoked);
                return true;
            }
            if (operation.any_result) {
                result_ = not_applicable("the result of a dequeue was not recorded");
                return false;
            }
            if (operation.result == history::null_value) {
                empty_.push_back(standing);
                return true;
            }
            const auto found = by_value_.find(operation.result);
            if (found == by_value_.end()) {
                return invalid({standing.id});
            }
            Element& element = elements_[found->second];
            if (element.taken.certain()) {
                return invalid({element.put.id, element.taken.id, standing.id});
            }
            if (standing.completed < element.put.invoked) {
                return invalid({element.put.id, standing.id});
            }
            element.taken = standing;
            element.gone = standing.invoked;
            return true;
        });
    }

    void leave_out_what_nobody_saw() {
        std::erase_if(elements_, [](const Element& element) {
            return !element.taken.certain() && !element.put.certain();
        });
        std::ranges::sort(
            elements_, {}, [](const Element& element) { return element.put.invoked; });
    }

    /// For each element, by place: which one that was put after it was taken first.
    [[nodiscard]] std::vector<const Element*> first_taken_behind() const {
        std::vector<const Element*> least(elements_.size() + 1, nullptr);  // Of all from there on.
        for (std::size_t i = elements_.size(); i-- > 0;) {
            const Element* rest = least[i + 1];
            const Standing& taken = elements_[i].taken;
            const bool first =
                taken.certain() && (rest == nullptr || taken.completed < rest->taken.completed);
            least[i] = first ? &elements_[i] : rest;
        }
        std::vector<const Element*> behind;
        behind.reserve(elements_.size());
        for (const Element& element : elements_) {
            const auto next = std::ranges::upper_bound(
                elements_, element.put.completed, {}, [](const Element& each) {
                    return each.put.invoked;
                });
            behind.push_back(least[static_cast<std::size_t>(next - elements_.begin())]);
        }
        return behind;
    }

    void give_away_what_is_missing() {
        if (unknown_.empty()) {
            return;
        }
        const std::vector<const Element*> behind = first_taken_behind();
        std::vector<std::pair<EventIndex, Element*>> missing;  // With when it has to be gone.
        for (std::size_t i = 0; i < elements_.size(); ++i) {
            if (!elements_[i].taken.certain()) {
                missing.emplace_back(
                    behind[i] == nullptr ? never_completed : behind[i]->taken.completed,
                    &elements_[i]);
            }
        }
        std::ranges::stable_sort(missing, {}, [](const auto& each) { return each.first; });
        std::ranges::sort(unknown_);
        for (std::size_t i = 0; i < std::min(missing.size(), unknown_.size()); ++i) {
            missing[i].second->gone = unknown_[i];
        }
    }

    void judge() {
        const std::vector<const Element*> behind = first_taken_behind();
        for (std::size_t i = 0; i < elements_.size(); ++i) {
            const Element& element = elements_[i];
            if (behind[i] != nullptr && behind[i]->taken.completed < element.gone) {
                std::vector<OperationId> conflict{
                    element.put.id, behind[i]->put.id, behind[i]->taken.id};
                if (element.taken.certain()) {
                    conflict.push_back(element.taken.id);
                } else if (!unknown_.empty()) {
                    conflict = missing_by(behind[i]->taken.completed, behind);
                }
                invalid(std::move(conflict));
                return;
            }
        }
        if (const Standing* wrong = empty_while(filled())) {
            if (unknown_.empty()) {
                invalid(with_content(*wrong));
            } else if (const Standing* in_any_order = empty_while(filled_in_any_order())) {
                invalid(with_content(*in_any_order));
            } else {
                result_ = not_applicable("the operation that dequeued an element is unknown");
            }
            return;
        }
        result_.verdict = Verdict::valid;
    }

    /// Returns the elements that were overtaken by then and that nobody got, each with the element
    /// that overtook it. They outnumber the requests that may have taken them.
    [[nodiscard]] std::vector<OperationId> missing_by(
        EventIndex then, const std::vector<const Element*>& behind) const {
        std::vector<OperationId> conflict;
        for (std::size_t i = 0; i < elements_.size(); ++i) {
            if (!elements_[i].taken.certain() && behind[i] != nullptr &&
                behind[i]->taken.completed <= then) {
                conflict.insert(conflict.end(),
                                {elements_[i].put.id, behind[i]->put.id, behind[i]->taken.id});
            }
        }
        return conflict;
    }

    /// Returns the request that found nothing, and the puts of what the queue held meanwhile.
    [[nodiscard]] std::vector<OperationId> with_content(const Standing& empty) const {
        std::vector<OperationId> conflict{empty.id};
        for (const Element& element : elements_) {
            const bool certain = element.taken.certain() || unknown_.empty();
            if (certain && element.put.completed < empty.invoked &&
                element.gone > empty.completed) {
                return {element.put.id, empty.id};
            }
            if (element.put.completed < empty.completed &&
                (!element.taken.certain() || element.gone > empty.invoked)) {
                conflict.push_back(element.put.id);
            }
        }
        return conflict;
    }

    /// Whoever found something contradicts nobody.
    void judge_unordered() {
        if (const Standing* wrong = empty_while(filled_in_any_order())) {
            invalid(with_content(*wrong));
        } else {
            result_.verdict = Verdict::valid;
        }
    }

    [[nodiscard]] std::vector<Filled> filled() const {
        std::vector<Filled> parts;
        for (const Element& element : elements_) {
            if (element.put.completed < element.gone) {
                parts.push_back({element.put.completed, element.gone});
            }
        }
        return joined(std::move(parts));
    }

    /// Those of unknown outcome may have taken any element that nobody got. So the queue holds
    /// something while there are more such elements than such requests.
    [[nodiscard]] std::vector<Filled> filled_in_any_order() const {
        std::vector<Filled> parts;
        std::vector<std::pair<EventIndex, int>> changes;
        for (const Element& element : elements_) {
            if (!element.taken.certain()) {
                changes.emplace_back(element.put.completed, 1);
            } else if (element.put.completed < element.gone) {
                parts.push_back({element.put.completed, element.gone});
            }
        }
        for (const EventIndex began : unknown_) {
            changes.emplace_back(began, -1);
        }
        std::ranges::sort(changes);
        std::int64_t left = 0;
        for (std::size_t i = 0; i < changes.size(); ++i) {
            left += changes[i].second;
            if (left > 0) {
                parts.push_back({changes[i].first,
                                 i + 1 < changes.size() ? changes[i + 1].first : never_completed});
            }
        }
        return joined(std::move(parts));
    }

    [[nodiscard]] static std::vector<Filled> joined(std::vector<Filled> parts) {
        std::ranges::sort(parts, {}, &Filled::from);
        std::vector<Filled> joined;
        for (const Filled& part : parts) {
            if (!joined.empty() && part.from <= joined.back().to) {
                joined.back().to = std::max(joined.back().to, part.to);
            } else {
                joined.push_back(part);
            }
        }
        return joined;
    }

    /// Who found nothing although the queue held something all the while.
    [[nodiscard]] const Standing* empty_while(const std::vector<Filled>& parts) const {
        for (const Standing& found : empty_) {
            const auto after = std::ranges::upper_bound(parts, found.invoked, {}, &Filled::from);
            if (after != parts.begin() && std::prev(after)->to >= found.completed) {
                return &found;
            }
        }
        return nullptr;
    }

    const KeyProblem& problem_;
    EngineResult result_;
    std::unordered_map<ValueId, std::size_t> by_value_;  ///< Until elements are left out.
    std::vector<Element> elements_;                      ///< In the end by when they were put.
    std::vector<Standing> empty_;                        ///< Requests that found nothing.
    std::vector<EventIndex> unknown_;                    ///< When those that may have taken began.
};

}  // namespace

EngineResult judge_queue(const KeyProblem& problem) {
    return QueueEngine(problem).run();
}

}  // namespace squall::checker
