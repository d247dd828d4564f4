// The fast path for a host's lines: checks that a line is a JSON message and finds its fields,
// without building a document. It leaves everything unusual or malformed to the general parser,
// which must agree with it on the rest.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace squall::harness::lockstep {

/// Its views point into the line.
class ScannedLine {
  public:
    struct Field {
        std::string_view name;
        std::string_view json;
    };

    /// Returns false if the line is for the general parser.
    [[nodiscard]] bool scan(std::string_view line);

    /// Returns the text of a field of the body, or "" if it is absent.
    [[nodiscard]] std::string_view json(std::string_view name) const;

    /// Returns a field of the body, if it is such a number.
    [[nodiscard]] std::optional<std::uint64_t> number(std::string_view name) const;

    [[nodiscard]] nlohmann::json body() const;

    std::string_view src;
    std::string_view dest;
    std::string_view type;

  private:
    std::array<Field, 24> fields_;
    std::size_t count_ = 0;
};

}  // namespace squall::harness::lockstep
