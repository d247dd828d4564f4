#include "harness/run/large_values.hpp"

#include <algorithm>
#include <cstring>
#include <string_view>

#include <fmt/core.h>

#include "history/assert.hpp"
#include "history/number_text.hpp"

namespace squall::harness {

LargeValues::LargeValues(const Plan& plan)
    : stream_(plan.seed, "large-values"),
      bytes_max_(plan.value_bytes > 0 && takes_large_values(plan) ? plan.value_bytes : 0) {}

std::optional<std::string> LargeValues::text_of(std::int64_t number) const {
    const auto entity = static_cast<std::uint64_t>(number);
    // One value in eight has the full size, and another one a half to 1/256 of it.
    const std::uint64_t kind = stream_.below(8, entity, 0);
    if (kind > 1) {
        return std::nullopt;
    }
    const std::size_t size = bytes_max_ >> (kind * (1 + stream_.below(8, entity, 1)));
    // The letter keeps a truncated string from looking like a number.
    std::string text = fmt::format("v{}x", number);
    std::size_t filled = text.size();
    if (size < filled) {
        return std::nullopt;
    }
    std::uint64_t bits = stream_.bits(entity, 2);
    text.resize(size + sizeof(bits));
    for (; filled < size; filled += sizeof(bits)) {
        // These are eight letters from a to p, which need no quoting in any protocol.
        bits = history::mix(bits);
        const std::uint64_t letters = (bits & 0x0F0F0F0F0F0F0F0FULL) + 0x6161616161616161ULL;
        std::memcpy(&text[filled], &letters, sizeof(letters));
    }
    text.resize(size);
    SQUALL_ASSERT(text.size() <= bytes_max_);
    return text;
}

workloads::Request LargeValues::expanded(workloads::Request request) const {
    if (bytes_max_ == 0) {
        return request;
    }
    const auto expand = [this](history::Value& value) {
        const std::int64_t* number = value.as_int();
        if (auto text = number != nullptr ? text_of(*number) : std::nullopt) {
            value = std::move(*text);
        }
    };
    if (const history::Value::List* list = request.value.as_list()) {
        history::Value::List values = *list;
        std::ranges::for_each(values, expand);
        request.value = std::move(values);
    } else {
        expand(request.value);
    }
    return request;
}

history::Value LargeValues::contracted(const history::Value& value) const {
    const std::string* text = value.as_string();
    if (bytes_max_ == 0 || text == nullptr) {
        return value;
    }
    constexpr std::size_t shown = 24;
    const std::string_view head = std::string_view(*text).substr(0, shown);
    const auto number =
        head.starts_with('v')
            ? history::parse_number<std::int64_t>(head.substr(1, head.find('x') - 1))
            : std::nullopt;
    const std::optional<std::string> written = number ? text_of(*number) : std::nullopt;
    if (!number || !written) {
        return text->size() <= shown ? value
                                     : fmt::format("{} unknown bytes with hash {:x}",
                                                   text->size(),
                                                   history::stream_hash(*text));
    }
    if (*text == *written) {
        return *number;
    }
    return fmt::format("value {} damaged at byte {}, with {} of {} bytes",
                       *number,
                       std::ranges::mismatch(*text, *written).in1 - text->begin(),
                       text->size(),
                       written->size());
}

bool takes_large_values(const Plan& plan) {
    const workloads::Workload* workload = workloads::find_workload(plan.workload);
    return workload != nullptr && workload->repeats_values();
}

void set_value_bytes(Plan& plan, std::uint32_t bytes) {
    plan.value_bytes = bytes;
    if (plan.limits) {
        std::uint32_t& chunk = plan.limits->snapshot_chunk_bytes;
        chunk = std::max(chunk, std::min(bytes, NodeLimits{}.snapshot_chunk_bytes));
    }
}

}  // namespace squall::harness
