// An ordered JSON object copies all its values whenever it grows, because its keys are constant.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>

namespace squall::harness::report {

template <typename Json>
struct JsonMember {
    std::string_view name;
    Json value;
};

/// For objects with large values, which are moved. The names must differ.
template <typename Json, std::size_t count>
// NOLINTNEXTLINE(modernize-avoid-c-arrays): only an array takes its size from a braced list.
[[nodiscard]] Json json_object(JsonMember<Json> (&&members)[count]) {
    typename Json::object_t object;
    object.reserve(count);
    for (JsonMember<Json>& member : members) {
        object.emplace_back(member.name, std::move(member.value));
    }
    return object;
}

}  // namespace squall::harness::report
