// Views of the JSON that Squall writes, on top of the scanner of the C SDK.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace squall::emulator {

class Json {
  public:
    /// `source` must outlive it and all views that come from it.
    explicit Json(std::string_view source) : source_(source) {}

    /// An absent field is empty, 0 or false, and has no fields.
    [[nodiscard]] Json operator[](const char* name) const;

    [[nodiscard]] bool present() const { return !source_.empty(); }

    [[nodiscard]] bool is_true() const { return source_ == "true"; }

    [[nodiscard]] std::uint64_t number() const;
    /// Returns the content of a string, with its escapes.
    [[nodiscard]] std::string_view text() const;
    /// Decodes a string in base64.
    [[nodiscard]] std::string bytes() const;
    void for_each(const std::function<void(std::string_view name, Json value)>& visit) const;

  private:
    std::string_view source_;
};

/// Returns a JSON string, with a question mark for each byte beyond ASCII.
[[nodiscard]] std::string json_string(std::string_view text);
[[nodiscard]] std::string json_bytes(std::string_view bytes);

[[nodiscard]] std::string to_hex(std::uint64_t number);

}  // namespace squall::emulator
