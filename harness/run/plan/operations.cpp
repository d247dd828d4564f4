#include "harness/run/plan/operations.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/run/plan/client_slots.hpp"
#include "harness/run/plan/json_fields.hpp"
#include "harness/run/plan/limits.hpp"
#include "harness/support/value_json.hpp"

namespace squall::harness {
namespace {

using Json = nlohmann::ordered_json;
using history::Value;
using workloads::Request;

constexpr std::size_t text_bytes_max = std::size_t{1} << 16U;

/// How many arguments a function takes.
struct Function {
    std::string_view name;
    std::size_t arguments;
};

constexpr std::array known_functions{
    Function{"read", 0},    Function{"local-read", 0},   Function{"digest", 0},
    Function{"leader", 0},  Function{"echo", 0},         Function{"write", 1},
    Function{"apply", 1},   Function{"append", 1},       Function{"enqueue", 1},
    Function{"dequeue", 0}, Function{"generate", 0},     Function{"add", 1},
    Function{"acquire", 1}, Function{"release", 1},      Function{"txn", 1},
    Function{"watch", 2},   Function{"delete", 0},       Function{"range", 1},
    Function{"cas", 2},     Function{"cas-or-create", 2}};

class OperationReader {
  public:
    OperationReader(const Json& json, const std::string& file, std::string path, const Plan& plan)
        : fields_(json, file, std::move(path)), plan_(plan) {}

    PlannedOperation read() {
        PlannedOperation operation;
        fields_.read_unsigned("slot", operation.slot, 0, slot_count(plan_) - 1);
        fields_.read_unsigned("node", operation.node, 1, plan_.nodes);
        fields_.read_ms("at_ms", operation.at, Duration::zero(), limits::duration_max);
        Request& request = operation.request;
        fields_.read("function", request.function);
        fields_.read("key", request.key);
        fields_.read("pinned", operation.pinned);
        if (const auto* workload = workloads::find_workload(plan_.workload)) {
            request.object = workload->object();
        }
        if (request.key.size() > text_bytes_max) {
            fields_.fail("key", fmt::format("is longer than {} bytes", text_bytes_max));
        }
        const Json* value = fields_.find("value");
        request.value = arguments(request.function, value == nullptr ? Json() : *value);
        fields_.finish();
        return operation;
    }

  private:
    Value arguments(const std::string& function, const Json& json) const {
        const auto* const known = std::ranges::find(known_functions, function, &Function::name);
        if (known == known_functions.end()) {
            fields_.fail("function",
                         "must be read, write, cas, cas-or-create, append, add, enqueue, dequeue, "
                         "generate, acquire, release, watch, delete, range, txn, leader or echo");
        }
        if (known->arguments == 0 && !json.is_null()) {
            fields_.fail("value", fmt::format("must be null or absent, for a {}", function));
        }
        if (function == "txn") {
            return steps(json);
        }
        if (known->arguments < 2) {
            return known->arguments == 0 ? Value() : scalar(json);
        }
        if (!json.is_array() || json.size() != 2) {
            fields_.fail(
                "value",
                function == "watch" ? "must be [after, until]" : "must be [expected, new]");
        }
        return Value::List{scalar(json[0]), scalar(json[1])};
    }

    Value steps(const Json& json) const {
        constexpr std::size_t steps_max = 64;
        constexpr std::array<std::string_view, 4> functions{"r", "w", "append", "="};
        const bool bank = plan_.workload == "bank";
        const auto is_step = [&functions, bank](const Json& step) {
            return step.is_array() && step.size() == 3 && step[0].is_string() &&
                   (bank || step[0] != "=") &&
                   std::ranges::count(functions, step[0].get_ref<const std::string&>()) == 1 &&
                   step[1].is_string() && (step[2].is_null() || step[2].is_number_integer());
        };
        if (!json.is_array() || json.empty() || json.size() > steps_max ||
            !std::ranges::all_of(json, is_step)) {
            fields_.fail("value",
                         R"(must be 1 to 64 steps: ["r", KEY, null], ["w", KEY, INTEGER], )"
                         R"(["append", KEY, INTEGER] or, for the workload bank, )"
                         R"(["=", KEY, INTEGER or null])");
        }
        Value::List steps;
        for (const Json& step : json) {
            steps.push_back(Value::List{
                scalar(step[0]), scalar(step[1]), step[2].is_null() ? Value() : scalar(step[2])});
        }
        return steps;
    }

    Value scalar(const Json& json) const {
        if (json.is_string() && json.get_ref<const std::string&>().size() <= text_bytes_max) {
            return json.get<std::string>();
        }
        if (!json.is_number_integer() ||
            (json.is_number_unsigned() && json.get<std::uint64_t>() > INT64_MAX)) {
            fields_.fail("value", "must be made of integers of 64 bits and short strings");
        }
        return json.get<std::int64_t>();
    }

    JsonFields fields_;
    const Plan& plan_;
};

class ListedGenerator final : public workloads::Generator {
  public:
    explicit ListedGenerator(const Plan& plan) : by_slot_(slot_count(plan)) {
        for (const PlannedOperation& operation : *plan.operations) {
            by_slot_.at(operation.slot).push_back(&operation);
        }
        std::set<std::string> keys;
        for (const PlannedOperation& operation : *plan.operations) {
            const Request& request = operation.request;
            if (request.function == "txn") {
                add_final_reads(request, keys);
            } else if (request.function != "digest" && keys.insert(request.key).second) {
                finals_.push_back(last_question(request));
            }
        }
    }

    [[nodiscard]] Request operation(std::uint32_t slot, std::uint64_t ordinal) override {
        return by_slot_.at(slot).at(ordinal)->request;
    }

    void observe(const Request& /*request*/, const history::Event& /*completion*/) override {}

    [[nodiscard]] std::vector<Request> final_requests() const override { return finals_; }

  private:
    /// What shows the key of the request in the end.
    [[nodiscard]] static Request last_question(const Request& request) {
        const std::string& function = request.function;
        if (function == "leader" || function == "echo" || function == "generate") {
            return request;
        }
        const bool queue = function == "enqueue" || function == "dequeue";
        return {queue ? "dequeue" : "read", request.key, {}, request.object};
    }

    void add_final_reads(const Request& transaction, std::set<std::string>& keys) {
        Value::List steps;
        for (const Value& step : *transaction.value.as_list()) {
            const Value& key = step.as_list()->at(1);
            if (keys.insert(*key.as_string()).second) {
                steps.push_back(Value::List{std::string("r"), key, Value()});
            }
        }
        if (!steps.empty()) {
            finals_.push_back({transaction.function, "", std::move(steps), transaction.object});
        }
    }

    std::vector<std::vector<const PlannedOperation*>> by_slot_;
    std::vector<Request> finals_;
};

}  // namespace

Json operations_to_json(const std::vector<PlannedOperation>& operations) {
    Json json = Json::array();
    for (const PlannedOperation& operation : operations) {
        Json entry{{"slot", operation.slot},
                   {"node", operation.node},
                   {"at_ms", JsonFields::to_ms(operation.at)},
                   {"function", operation.request.function},
                   {"key", operation.request.key}};
        if (!operation.request.value.is_null()) {
            entry["value"] = value_as_json<Json>(operation.request.value);
        }
        if (operation.pinned) {
            entry["pinned"] = true;
        }
        json.push_back(std::move(entry));
    }
    return json;
}

std::vector<PlannedOperation> operations_from_json(const Json& json,
                                                   const std::string& file,
                                                   const Plan& plan) {
    const JsonFields fields(Json::object(), file, "");
    if (!json.is_array()) {
        fields.fail("operations", "must be an array");
    }
    if (static_cast<double>(json.size()) > limits::operations_max) {
        fields.fail("operations", "are more than the limit");
    }
    std::vector<PlannedOperation> operations;
    for (const Json& entry : json) {
        const std::string path = fmt::format("operations[{}]", operations.size());
        PlannedOperation operation = OperationReader(entry, file, path, plan).read();
        if (!operations.empty() && operation.at < operations.back().at) {
            fields.fail(path + ".at_ms", "must not come before the entry above");
        }
        operations.push_back(std::move(operation));
    }
    return operations;
}

std::unique_ptr<workloads::Generator> listed_generator(const Plan& plan) {
    return std::make_unique<ListedGenerator>(plan);
}

}  // namespace squall::harness
