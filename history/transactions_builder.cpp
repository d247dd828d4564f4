#include "history/transactions_builder.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "history/text_input.hpp"

namespace squall::history {

namespace {

constexpr std::int64_t numbered_keys_max = 1 << 20;

/// A read is compared with so many lists of its key that contradict each other. Beyond that it gets
/// a list of its own, which is as right and takes more memory.
constexpr std::size_t lists_compared_max = 8;

constexpr OperationNames transaction{"txn", ""};

}  // namespace

void TransactionsBuilder::add_key(KeyId key) {
    if (key >= keys_.size()) {
        keys_.resize(key + 1);
    }
}

KeyId TransactionsBuilder::key(std::int64_t number) {
    if (number < 0 || number >= numbered_keys_max) {
        return key(std::string_view(std::to_string(number)));
    }
    const auto place = static_cast<std::size_t>(number);
    if (place >= numbered_keys_.size()) {
        numbered_keys_.resize(std::max(place + 1, numbered_keys_.size() * 2), nothing);
    }
    if (numbered_keys_[place] == nothing) {
        numbered_keys_[place] = key(std::string_view(std::to_string(number)));
    }
    return numbered_keys_[place];
}

KeyId TransactionsBuilder::key(std::string_view name) {
    const KeyId id = history_.keys.intern(name);
    add_key(id);
    return id;
}

ElementId TransactionsBuilder::element(KeyId key, std::int64_t number) {
    Key& held = keys_[key];
    const auto place = static_cast<std::uint64_t>(number);
    if (place < held.small.size() && held.small[place] != nothing) {
        return held.small[place];
    }
    if (!other_elements_.empty()) {
        if (const auto found = other_elements_.find({key, number});
            found != other_elements_.end()) {
            return found->second;
        }
    }
    return add_element(key, number);
}

ElementId TransactionsBuilder::element(KeyId key, std::string_view text) {
    return element(key, first_text_value + history_.texts.intern(text));
}

ElementId TransactionsBuilder::add_element(KeyId key, std::int64_t value) {
    const auto id = static_cast<ElementId>(history_.elements.size());
    history_.elements.push_back({.value = value});
    Key& held = keys_[key];
    ++held.elements;
    // An array is far faster than a table, and most tests count their values from 1.
    const std::size_t small_max = 4 * held.elements + 16;
    const auto place = static_cast<std::uint64_t>(value);
    if (place >= small_max) {
        other_elements_.emplace(KeyedValue{key, value}, id);
        return id;
    }
    if (place >= held.small.size()) {
        held.small.resize(place + 1, nothing);
    }
    held.small[place] = id;
    return id;
}

TransactionStep TransactionsBuilder::write(KeyId key, ElementId element) {
    return {.key = key, .what = element, .kind = StepKind::write};
}

TransactionStep TransactionsBuilder::read(KeyId key, ElementId element) {
    return {.key = key, .what = element};
}

TransactionStep TransactionsBuilder::read_list(KeyId key, std::span<const ElementId> elements) {
    if (elements.empty()) {
        return read(key);
    }
    Key& held = keys_[key];
    const std::size_t compared = std::min(held.lists.size(), lists_compared_max);
    const auto length = static_cast<std::uint32_t>(elements.size());
    for (std::size_t i = 0; i < compared; ++i) {
        const ListId id = held.lists[i];
        const std::vector<ElementId>& known = history_.lists[id];
        const std::size_t shared = std::min(known.size(), elements.size());
        if (std::equal(elements.begin(),
                       elements.begin() + static_cast<std::ptrdiff_t>(shared),
                       known.begin())) {
            extend(id, elements.subspan(shared));
            return {.key = key, .what = id, .length = length};
        }
    }
    const auto id = static_cast<ListId>(history_.lists.size());
    history_.lists.emplace_back(elements.begin(), elements.end());
    history_.list_keys.push_back(key);
    held.lists.push_back(id);
    return {.key = key, .what = id, .length = length};
}

void TransactionsBuilder::extend(ListId list, std::span<const ElementId> elements) {
    std::vector<ElementId>& known = history_.lists[list];
    known.insert(known.end(), elements.begin(), elements.end());
}

std::optional<std::string> TransactionsBuilder::is_of(TransactionKind kind) {
    if (kind_.value_or(kind) == kind) {
        kind_ = kind;
        return std::nullopt;
    }
    return kind == TransactionKind::list_append
               ? "a list among registers; check transactions on lists (append) and on registers "
                 "(w) in files of their own"
               : "a register among lists; check transactions on lists (append) and on registers "
                 "(w) in files of their own";
}

std::optional<std::string> TransactionsBuilder::invoke(EventIndex index,
                                                       ClientId client,
                                                       std::span<const TransactionStep> steps) {
    if (auto problem = open_.begin(client, history_.size())) {
        return problem;
    }
    const auto id = static_cast<TransactionId>(history_.size());
    const std::size_t begin = history_.steps.size();
    if (begin + steps.size() >= nothing) {
        return "more than 2^32 reads and writes";
    }
    history_.steps.insert(history_.steps.end(), steps.begin(), steps.end());
    for (std::size_t place = begin; place < history_.steps.size(); ++place) {
        TransactionStep& step = history_.steps[place];
        if (step.kind == StepKind::read) {
            step.what = nothing;
            step.length = 0;
            continue;
        }
        Element& element = history_.elements[step.what];
        if (element.writer != nothing && kind_ == TransactionKind::rw_register) {
            continue;  // The element keeps its first writer, and checkers notice the repetition.
        }
        if (element.writer != nothing) {
            return fmt::format(
                "{} was already written to key {} by client {}; write every value "
                "only once to a key",
                printable(history_.text_of(step.what)),
                printable(history_.keys.at(step.key)),
                element.writer == id ? client : history_.clients[element.writer]);
        }
        element.writer = id;
        element.step = static_cast<std::uint32_t>(place);
    }
    history_.first_steps.push_back(static_cast<std::uint32_t>(history_.steps.size()));
    history_.invoked.push_back(index);
    history_.completed.push_back(never_completed);
    history_.outcomes.push_back(Outcome::info);
    history_.clients.push_back(client);
    return std::nullopt;
}

std::optional<std::string> TransactionsBuilder::complete(
    EventIndex index,
    ClientId client,
    Outcome outcome,
    std::span<const TransactionStep> steps,
    const std::optional<LogPosition>& position) {
    const std::optional<std::size_t> found = open_.find(client);
    if (!found) {
        return OpenOperations::not_begun(client);
    }
    if (auto problem = open_.end(client, transaction, transaction, outcome)) {
        return problem;
    }
    const std::size_t id = *found;
    history_.outcomes[id] = outcome;
    if (outcome != Outcome::info) {
        history_.completed[id] = index;
    }
    if (position) {
        history_.positions.resize(history_.size());
        history_.positions[id] = *position;
    }
    if (outcome != Outcome::ok) {
        return std::nullopt;
    }
    const std::span begun = std::span(history_.steps)
                                .subspan(history_.first_steps[id],
                                         history_.first_steps[id + 1] - history_.first_steps[id]);
    const auto same = [](const TransactionStep& a, const TransactionStep& b) {
        return a.kind == b.kind && a.key == b.key && (a.kind == StepKind::read || a.what == b.what);
    };
    if (!std::ranges::equal(begun, steps, same)) {
        return fmt::format("client {} completes another transaction than it began", client);
    }
    std::ranges::copy(steps, begun.begin());
    return std::nullopt;
}

TransactionHistory TransactionsBuilder::take() {
    history_.kind = kind_.value_or(TransactionKind::list_append);
    if (!history_.positions.empty()) {
        history_.positions.resize(history_.size());
    }
    return std::move(history_);
}

}  // namespace squall::history
