// The lossless form of a typed state that JSON text cannot hold. Internal to raft/api/typed.hpp.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace squall::raft::api::json_snapshot {

/// Precedes the MessagePack of format 2. Format 1 is JSON text, which never contains the first
/// byte.
inline constexpr std::string_view binary_prefix = "\xFF\x02";

/// Whether `dump` would silently replace a value.
// NOLINTNEXTLINE(misc-no-recursion): the conversion that made the tree recursed as deeply.
[[nodiscard]] inline bool is_lossy_as_text(const nlohmann::json& tree) {
    if (tree.is_structured()) {
        return std::any_of(tree.begin(), tree.end(), is_lossy_as_text);
    }
    return tree.is_binary() || (tree.is_number_float() && !std::isfinite(tree.get<double>()));
}

/// As `==` for two encodings of one type, except that all NaNs are equal.
// NOLINTNEXTLINE(misc-no-recursion): as above.
[[nodiscard]] inline bool same_values(const nlohmann::json& a, const nlohmann::json& b) {
    if (a.is_structured()) {
        return a.type() == b.type() && a.size() == b.size() &&
               std::equal(a.begin(), a.end(), b.begin(), same_values);
    }
    return a == b || (a.is_number_float() && b.is_number_float() && std::isnan(a.get<double>()) &&
                      std::isnan(b.get<double>()));
}

[[nodiscard]] inline std::string to_binary(const nlohmann::json& tree) {
    std::string bytes(binary_prefix);
    nlohmann::json::to_msgpack(tree, bytes);
    return bytes;
}

/// A SAX handler that stops the recursive parser before it can overflow the stack.
class DepthLimit final : public nlohmann::json::json_sax_t {
  public:
    explicit DepthLimit(std::size_t levels) : levels_(levels) {}

    bool start_object(std::size_t /*size*/) override { return levels_-- > 0; }

    bool start_array(std::size_t /*size*/) override { return levels_-- > 0; }

    bool end_object() override { return ++levels_ > 0; }

    bool end_array() override { return ++levels_ > 0; }

    bool null() override { return true; }

    bool boolean(bool /*value*/) override { return true; }

    bool number_integer(number_integer_t /*value*/) override { return true; }

    bool number_unsigned(number_unsigned_t /*value*/) override { return true; }

    bool number_float(number_float_t /*value*/, const string_t& /*text*/) override { return true; }

    bool string(string_t& /*value*/) override { return true; }

    bool binary(binary_t& /*value*/) override { return true; }

    bool key(string_t& /*value*/) override { return true; }

    bool parse_error(std::size_t /*offset*/,
                     const std::string& /*token*/,
                     const nlohmann::json::exception& /*error*/) override {
        return false;
    }

  private:
    std::size_t levels_;
};

/// Requires `binary_prefix`. Throws unless the rest is one value of at most `max_depth` levels.
[[nodiscard]] inline nlohmann::json from_binary(std::string_view bytes, std::size_t max_depth) {
    bytes = bytes.substr(binary_prefix.size());
    DepthLimit limit(max_depth);
    if (!nlohmann::json::sax_parse(bytes, &limit, nlohmann::json::input_format_t::msgpack)) {
        throw std::invalid_argument("the snapshot is damaged or nested too deeply");
    }
    return nlohmann::json::from_msgpack(bytes);
}

}  // namespace squall::raft::api::json_snapshot
