#include "harness/systems/services/guarded_transaction.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::services {

namespace {

using Json = nlohmann::json;
using history::Value;

struct Step {
    std::string function;
    std::string key;
    Value value;
};

[[nodiscard]] Step step_of(const Value& value) {
    const Value::List* parts = value.as_list();
    if (parts == nullptr || parts->size() != 3 || parts->front().as_string() == nullptr) {
        throw Failure("a transaction has no step " + history::to_text(value));
    }
    return {*parts->front().as_string(), to_wire((*parts)[1]), parts->back()};
}

[[nodiscard]] const Value::List& steps_of(const workloads::Request& request) {
    const Value::List* steps = request.value.as_list();
    if (steps == nullptr) {
        throw Failure("a transaction is a list of steps, not " + history::to_text(request.value));
    }
    return *steps;
}

struct EntryList {
    std::string_view name;
    std::vector<std::string> entries = {};
};

/// Entries are separated by commas, also where lists stand side by side.
[[nodiscard]] std::string with_lists(std::string_view text, const std::array<EntryList, 3>& lists) {
    std::string filled;
    bool follows = false;
    while (!text.empty()) {
        const auto* const list = std::ranges::find_if(
            lists, [text](const EntryList& each) { return text.starts_with(each.name); });
        if (list == lists.end()) {
            filled += text.front();
            text.remove_prefix(1);
            follows = false;
            continue;
        }
        for (const std::string& entry : list->entries) {
            filled += (follows ? "," : "") + entry;
            follows = true;
        }
        text.remove_prefix(list->name.size());
    }
    return filled;
}

}  // namespace

GuardedTransaction::GuardedTransaction(const Description& service, workloads::Request request)
    : service_(service), described_(*service.transactions), request_(std::move(request)) {
    for (const Value& step : steps_of(request_)) {
        keys_[step_of(step).key];
    }
    // Nothing that only writes depends on what is there.
    writes_ = std::ranges::all_of(steps_of(request_),
                                  [](const Value& step) { return step_of(step).function == "w"; });
}

HttpRequest GuardedTransaction::request_with(
    const State& compared, const std::map<std::string, std::string>& written) const {
    EntryList compares{.name = "{compares}"};
    EntryList reads{.name = "{reads}"};
    EntryList writes{.name = "{writes}"};
    for (const auto& [key, held] : compared) {
        const bool by_absence = held.version == no_version && !described_.compare_none.empty();
        compares.entries.push_back(fill(by_absence ? described_.compare_none : described_.compare,
                                        {{"key", key}, {"version", held.version}}));
    }
    for (const auto& [key, held] : keys_) {
        reads.entries.push_back(fill(described_.read, {{"key", key}}));
    }
    for (const auto& [key, value] : written) {
        writes.entries.push_back(fill(described_.write, {{"key", key}, {"value", value}}));
    }
    const RequestText& text = described_.request;
    return {text.method,
            fill(text.path, {}),
            fill(with_lists(text.body, {compares, reads, writes}), {})};
}

HttpRequest GuardedTransaction::first_request() const {
    return request_with(
        {}, writes_ ? effect_on(keys_, true).written : std::map<std::string, std::string>());
}

GuardedTransaction::Next GuardedTransaction::heard(const HttpAnswer& answer) {
    return writes_ ? heard_last(answer) : heard_first(answer);
}

GuardedTransaction::Next GuardedTransaction::heard_first(const HttpAnswer& answer) {
    const Json json = is_good(answer) ? json_in(answer.body) : Json();
    const std::optional<State> state = state_in(json);
    if (!state) {
        return without_effect(is_good(answer) ? "unexpected-answer" : "not-read");
    }
    const bool expected = is_expected(*state);
    Effect effect = effect_on(*state, expected);
    if (!effect.written.empty()) {
        writes_ = true;
        return request_with(*state, effect.written);
    }
    NodeReply reply;
    reply.applied = expected;
    reply.value = Value(std::move(effect.steps));
    reply.position = position_in(service_, json);
    return reply;
}

NodeReply GuardedTransaction::lost() const {
    constexpr const char* why = "connection-lost";
    return writes_ ? doubtful(why) : without_effect(why);
}

NodeReply GuardedTransaction::heard_last(const HttpAnswer& answer) const {
    const Json json = json_in(answer.body);
    const bool understood = is_good(answer) && json.is_object() && !json.empty();
    Success success = Success::none;
    if (understood && has_succeeded(json)) {
        success = described_.failed.empty() ? Success::stated : Success::assumed;
    }
    if (auto failure = definite_failure(
            service_, answer.status, without_spaces(answer.body), success, "refused")) {
        return std::move(*failure);
    }
    if (success != Success::none) {
        const std::optional<State> state = state_in(json);
        if (!state) {
            return doubtful("unexpected-answer");
        }
        NodeReply reply;
        reply.value = Value(effect_on(*state, true).steps);
        reply.position = position_in(service_, json);
        return reply;
    }
    if (understood) {
        return refusal("precondition-failed");
    }
    return doubtful(is_good(answer) ? "unexpected-answer" : "refused-without-proof");
}

std::optional<GuardedTransaction::State> GuardedTransaction::state_in(const Json& answer) const {
    const Json::json_pointer place(described_.results);
    if (!answer.is_object() || !has_succeeded(answer) || !answer.contains(place) ||
        !answer.at(place).is_array()) {
        return std::nullopt;
    }
    const Json& entries = answer.at(place);
    if (described_.key.empty() && entries.size() < keys_.size()) {
        return std::nullopt;
    }
    State state = keys_;
    auto next = entries.begin();
    for (auto& [key, held] : state) {
        const auto entry = described_.key.empty()
                               ? next++
                               : std::ranges::find_if(entries, [&, name = &key](const Json& each) {
                                     return text_at(each, described_.key) == *name;
                                 });
        if (entry == entries.end()) {
            continue;  // Without an entry there is no value.
        }
        std::optional<std::string> value = text_at(*entry, described_.value);
        if (value && described_.base64) {
            value = from_base64(*value);
            if (!value) {
                return std::nullopt;
            }
        }
        held = {std::move(value), text_at(*entry, described_.version).value_or(no_version)};
    }
    return state;
}

bool GuardedTransaction::has_succeeded(const Json& answer) const {
    return described_.failed.empty() ? text_at(answer, described_.succeeded) == "true"
                                     : !text_at(answer, described_.failed);
}

bool GuardedTransaction::is_expected(const State& state) const {
    return std::ranges::all_of(steps_of(request_), [&state](const Value& asked) {
        const Step step = step_of(asked);
        const std::optional<std::string>& held = state.at(step.key).value;
        return step.function != "=" || (held ? from_wire(*held) : Value()) == step.value;
    });
}

GuardedTransaction::Effect GuardedTransaction::effect_on(State state, bool writes) const {
    Effect effect;
    for (const Value& asked : steps_of(request_)) {
        Step step = step_of(asked);
        std::optional<std::string>& value = state.at(step.key).value;
        if (step.function == "r") {
            step.value = value ? seen_as(request_.object, from_wire(*value)) : Value();
        } else if (writes && step.function != "=") {
            value = step.function == "append" ? value.value_or("") + to_wire(step.value) + ","
                                              : to_wire(step.value);
            effect.written[step.key] = *value;
        }
        effect.steps.emplace_back(Value::List{step.function, step.key, step.value});
    }
    return effect;
}

}  // namespace squall::harness::services
