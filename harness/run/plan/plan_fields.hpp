// Reads or writes an object of plan.json, so that one function describes it for both directions.
// Fields are written in the order of the calls. A reader leaves the value of an absent field alone.
#pragma once

#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "harness/run/plan/json_fields.hpp"
#include "harness/run/plan/limits.hpp"

namespace squall::harness {

/// The values of a numeric field that a reader accepts.
template <typename Value>
struct FieldRange {
    Value least{};
    Value most = std::numeric_limits<Value>::max();
};

template <>
struct FieldRange<history::Duration> {
    history::Duration least{};
    history::Duration most = limits::duration_max;
};

class PlanFields {
  public:
    using Json = JsonFields::Json;

    explicit PlanFields(JsonFields input) : input_(std::move(input)) {}

    explicit PlanFields(Json* output) : output_(output) {}

    [[nodiscard]] bool reading() const { return input_.has_value(); }

    [[nodiscard]] JsonFields& input() { return *input_; }

    [[nodiscard]] Json& output() { return *output_; }

    /// Whether the file has the field. For a writer, `written` decides.
    [[nodiscard]] bool has(const char* name, bool written) {
        return reading() ? input_->find(name) != nullptr : written;
    }

    template <typename Value>
    void always(const char* name, Value& value, const FieldRange<Value>& range = {}) {
        if (reading()) {
            read(name, value, range);
        } else if constexpr (std::is_same_v<Value, history::Duration>) {
            write(name, JsonFields::to_ms(value));
        } else {
            write(name, value);
        }
    }

    template <typename Value>
    void written_if(bool written,
                    const char* name,
                    Value& value,
                    const FieldRange<Value>& range = {}) {
        if (reading() || written) {
            always(name, value, range);
        }
    }

    /// A writer omits the field while it is zero, false or empty.
    template <typename Value>
    void if_set(const char* name, Value& value, const FieldRange<Value>& range = {}) {
        written_if(value != Value{}, name, value, range);
    }

    /// Reads or writes a string, and returns it.
    [[nodiscard]] std::string text(const char* name, std::string_view value) {
        std::string result(value);
        always(name, result);
        return result;
    }

    /// A nested object, for which has() must be true.
    [[nodiscard]] PlanFields object(const char* name);

    /// An array of objects, for which has() must be true. Calls `map(fields, entry)` for each.
    template <typename Entry>
    void list(const char* name, std::vector<Entry>& entries, const auto& map) {
        const std::size_t size = begin_list(name, entries.size());
        for (std::size_t i = 0; i < size; ++i) {
            PlanFields fields = element(name, i);
            map(fields, reading() ? entries.emplace_back() : entries[i]);
        }
    }

    // Only a reader validates.

    void require(bool condition, const char* name, std::string_view problem) const {
        if (reading() && !condition) {
            input_->fail(name, std::string(problem));
        }
    }

    void finish() const {
        if (reading()) {
            input_->finish();
        }
    }

  private:
    using Written =
        std::variant<bool, std::uint64_t, double, std::string, std::vector<std::string>>;

    void write(const char* name, const Written& value);
    /// Returns the number of entries, which for a writer is `written`.
    [[nodiscard]] std::size_t begin_list(const char* name, std::size_t written);
    [[nodiscard]] PlanFields element(const char* name, std::size_t index);

    template <typename Value>
    void read(const char* name, Value& value, [[maybe_unused]] const FieldRange<Value>& range) {
        if constexpr (std::is_same_v<Value, history::Duration>) {
            input_->read_ms(name, value, range.least, range.most);
        } else if constexpr (std::is_same_v<Value, double>) {
            input_->read_number(name, value, range.least, range.most);
        } else if constexpr (std::is_unsigned_v<Value> && !std::is_same_v<Value, bool>) {
            input_->read_unsigned(name, value, range.least, range.most);
        } else {
            input_->read(name, value);
        }
    }

    std::optional<JsonFields> input_;
    Json* output_ = nullptr;
};

}  // namespace squall::harness
