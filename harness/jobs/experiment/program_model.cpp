#include "harness/jobs/experiment/program_model.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <new>
#include <set>
#include <unordered_map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "checker/linearizability.hpp"
#include "harness/jobs/experiment/model_process.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/support/value_json.hpp"
#include "history/assert.hpp"
#include "history/text_input.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::experiment {
namespace {

using history::Operation;
using history::Value;
using Texts = std::set<std::string>;  ///< JSON texts with sorted keys, so equal values are equal.

constexpr std::size_t model_json_depth_max = 64;

std::string canonical_text(const nlohmann::json& json) {
    return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

/// An object becomes a list of pairs, as in the readers. Different JSON may give equal values.
Value as_value(const nlohmann::json& json) {
    if (json.is_structured()) {
        Value::List list;
        for (const auto& [name, member] : json.items()) {
            list.push_back(json.is_array() ? as_value(member)
                                           : Value::List{name, as_value(member)});
        }
        return list;
    }
    if (json.is_number_integer() && json == json.get<std::int64_t>()) {
        return json.get<std::int64_t>();
    }
    return json.is_null() ? Value() : json.is_string() ? json.get<std::string>() : json.dump();
}

/// Gives each set of JSON texts a distinct Value that reads well in an explanation.
class JsonLabels {
  public:
    Value label(const Texts& texts) {
        if (const auto known = labels_.find(texts); known != labels_.end()) {
            return known->second;
        }
        Value::List choices{std::string("one of")};
        for (const std::string& text : texts) {
            choices.push_back(as_value(nlohmann::json::parse(text)));
            bytes_ += 4 * (text.size() + sizeof(Value));
        }
        Value label = texts.size() == 1 ? choices.back() : Value(choices);
        while (!texts_.emplace(label, texts).second) {
            label = Value(Value::List{label});
        }
        return labels_[texts] = label;
    }

    [[nodiscard]] const Texts& texts(const Value& label) const { return texts_.at(label); }

    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

  private:
    std::map<Texts, Value> labels_;
    std::map<Value, Texts> texts_;
    std::uint64_t bytes_ = 0;
};

class ProgramModel final : public checker::Model {
  public:
    ProgramModel(const std::vector<std::string>& command, std::uint64_t bytes)
        : process_(command), bytes_max_(bytes) {
        const std::string request = R"({"type":"init","squall_model":1})";
        const nlohmann::json response = ask(request, "state");
        initial_ = states_.label({canonical_text(response["state"])});
        for (const auto& feature : response.value("features", nlohmann::json::array())) {
            if (feature != "client" && feature != "partition" && feature != "read_only") {
                ModelProcess::fail("named the feature " +
                                       history::printable(canonical_text(feature)) +
                                       "; the features are client, partition and read_only",
                                   request);
            }
            features_.insert(feature.get<std::string>());
        }
    }

    void adopt(history::CompactHistory& history, const HistoryOrigin& origin) {
        has_structs_ = origin.has_structs;
        renumbered_ = origin.renumbered_clients;
        const bool partitions = features_.contains("partition");
        const bool has_keys = history.keys.size() > (history.keys.find("") ? 1U : 0U);
        key_in_argument_ = partitions && has_keys;
        history::CompactHistory adopted;
        for (history::OperationId id = 0; id < history.operations.size(); ++id) {
            Operation operation = history.expand(id);
            if (has_structs_) {
                operation.argument = struct_label(operation.argument, origin.file);
                operation.result = struct_label(operation.result, origin.file);
            }
            if (key_in_argument_) {
                operation.argument = Value::List{operation.key, operation.argument};
            }
            if (partitions) {
                // The key must not depend on the outcome, which the search may not know yet.
                Operation invoked = operation;
                invoked.outcome = history::Outcome::info;
                const auto key = ask(request_about("partition", invoked), "key")["key"];
                operation.key = key.is_string() ? key.get<std::string>() : canonical_text(key);
            }
            adopted.add(operation);
        }
        history = std::move(adopted);
    }

    [[nodiscard]] std::string_view name() const override { return "program"; }

    [[nodiscard]] State initial() const override { return initial_; }

    [[nodiscard]] checker::ModelTraits traits() const override {
        return {.uses_client = features_.contains("client")};
    }

    [[nodiscard]] std::optional<State> apply(const State& state,
                                             const Operation& operation) const override {
        const std::string described = text_of(operation);
        Texts after;
        for (const std::string& before : states_.texts(state)) {
            const std::string request =
                fmt::format(R"({{"type":"step","state":{},"op":{}}})", before, described);
            auto known = steps_.find(request);
            if (known == steps_.end()) {
                Texts next = step(request);
                if (next.size() > next.count(before) && is_read(operation)) {
                    ModelProcess::fail("changed the state in a read-only operation", request);
                }
                known = steps_.emplace(request, std::move(next)).first;
            }
            after.insert(known->second.begin(), known->second.end());
        }
        return after.empty() ? std::nullopt : std::optional(states_.label(after));
    }

    [[nodiscard]] bool is_read(const Operation& operation) const override {
        if (!features_.contains("read_only") || operation.outcome == history::Outcome::fail) {
            return false;
        }
        const auto [known, is_new] = reads_.try_emplace(request_about("read_only", operation));
        if (is_new) {
            known->second = ask(known->first, "read_only")["read_only"] == true;
        }
        return known->second;
    }

    [[nodiscard]] std::optional<std::string> reject(const Operation& /*operation*/) const override {
        return std::nullopt;
    }

  private:
    Value struct_label(const Value& text, const std::string& file) {
        if (text.is_null()) {
            return structs_.label({"null"});
        }
        const auto json = nlohmann::json::parse(*text.as_string(), nullptr, false);
        if (json.is_discarded()) {
            throw Failure(file + " is not JSON: " + history::printable(*text.as_string()));
        }
        return structs_.label({canonical_text(json)});
    }

    /// Has only the parts by which the search tells operations apart.
    [[nodiscard]] std::string text_of(const Operation& operation) const {
        const bool ok = operation.outcome == history::Outcome::ok;
        const auto json_text = [this](const Value& value) {
            return has_structs_ ? *structs_.texts(value).begin()
                                : canonical_text(value_as_json<nlohmann::json>(value));
        };
        std::string text = fmt::format(R"({{"outcome":"{}")", ok ? "ok" : "unknown");
        if (!has_structs_) {
            text += R"(,"f":)" + canonical_text(operation.function);
        }
        if (key_in_argument_) {
            text += R"(,"key":)" + json_text(operation.argument.as_list()->front());
        }
        text += R"(,"input":)" + json_text(key_in_argument_ ? operation.argument.as_list()->back()
                                                            : operation.argument);
        if (ok && !operation.any_result) {
            text += R"(,"output":)" + json_text(operation.result);
        }
        if (ok && operation.applied) {
            text += fmt::format(R"(,"applied":{})", *operation.applied);
        }
        if (features_.contains("client")) {
            const auto found = renumbered_.find(operation.client);
            text += fmt::format(R"(,"client":{})",
                                found == renumbered_.end() ? operation.client : found->second);
        }
        return text + "}";
    }

    [[nodiscard]] std::string request_about(const char* type, const Operation& operation) const {
        return fmt::format(R"({{"type":"{}","op":{}}})", type, text_of(operation));
    }

    [[nodiscard]] Texts step(const std::string& request) const {
        const nlohmann::json states = ask(request, "states")["states"];
        if (!states.is_array()) {
            ModelProcess::fail(R"(must respond with a list in "states")", request);
        }
        Texts texts;
        for (const nlohmann::json& state : states) {
            bytes_ += texts.insert(canonical_text(state)).first->size() + sizeof(Texts) * 2;
        }
        bytes_ += request.size() + sizeof(Texts) * 2;
        if (bytes_ + states_.bytes() > bytes_max_) {
            throw std::bad_alloc();
        }
        return texts;
    }

    /// Returns an object that has the field.
    [[nodiscard]] nlohmann::json ask(const std::string& request, const char* field) const {
        const std::string line = process_.exchange(request);
        nlohmann::json response;
        if (!history::nests_deeper(line, model_json_depth_max)) {
            response = nlohmann::json::parse(line, nullptr, false);
        }
        if (response.is_object() && response.contains("error")) {
            ModelProcess::fail(
                "reported the error " + canonical_text(response["error"]).substr(0, 300), request);
        }
        if (!response.is_object() || !response.contains(field)) {
            ModelProcess::fail(fmt::format(R"(wrote "{}" instead of a JSON object with "{}")",
                                           history::printable(line),
                                           field),
                               request);
        }
        return response;
    }

    // The interface of a model is const, and these only remember the program's responses.
    mutable ModelProcess process_;
    mutable JsonLabels states_;
    mutable std::unordered_map<std::string, Texts> steps_;
    mutable std::unordered_map<std::string, bool> reads_;
    mutable std::uint64_t bytes_ = 0;

    const std::uint64_t bytes_max_;
    State initial_;
    std::set<std::string> features_;
    std::map<history::ClientId, history::ClientId> renumbered_;
    JsonLabels structs_;
    bool has_structs_ = false;      ///< Arguments and results are labels in `structs_`.
    bool key_in_argument_ = false;  ///< Arguments are [key, argument]; the key is the partition.
};

}  // namespace

std::unique_ptr<checker::Model> start_program_model(const std::vector<std::string>& command,
                                                    std::uint64_t bytes,
                                                    history::CompactHistory& history,
                                                    const HistoryOrigin& origin) {
    auto model = std::make_unique<ProgramModel>(command, bytes);
    model->adopt(history, origin);
    return model;
}

std::vector<std::string> load_model_program(std::vector<std::string> command,
                                            const std::string& directory) {
    SQUALL_ASSERT(!command.empty());
    const std::string program = os::find_program(command.front(), directory);
    if (program.empty()) {
        throw UsageError(fmt::format(
            R"(there is no executable model program "{}"; correct its path, or name its interpreter first)",
            history::visible_line(command.front())));
    }
    command.front() = program;
    for (std::string& word : command) {
        const std::filesystem::path path = std::filesystem::absolute(directory) / word;
        if (std::error_code ignored; word.find_first_of("./") != std::string::npos &&
                                     std::filesystem::exists(path, ignored)) {
            word = path.lexically_normal();
        }
    }
    // Suites and searches make many plans with one model.
    static std::mutex mutex;
    static std::set<std::vector<std::string>> working;
    const std::scoped_lock lock(mutex);
    try {
        if (!working.contains(command)) {
            const ProgramModel started(command, 0);
            working.insert(command);
        }
    } catch (const Failure& failure) {
        throw UsageError(fmt::format("{} (docs/reference/model-programs.md)", failure.what()));
    }
    return command;
}

void run_model_program(const checker::Budget& budget, RunRecord& record) {
    if (record.plan.model_program.empty()) {
        return;
    }
    try {
        history::CompactHistory history = history::compact(history::pair(record.events).operations);
        const auto model = start_program_model(record.plan.model_program, budget.bytes, history);
        record.model_check = checker::linearizability_check(history, *model, {.budget = budget});
    } catch (const std::bad_alloc&) {
        record.remarks.emplace_back(
            "the states of the model program exceed the memory budget; use squall check with a "
            "larger --bytes");
    } catch (const Failure& failure) {
        if (record.void_reason.empty()) {
            record.void_reason = failure.what();
            record.void_after_run = true;
        }
    }
}

}  // namespace squall::harness::experiment
