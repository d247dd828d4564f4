// The services that Maelstrom offers to nodes: lin-kv, seq-kv, lww-kv and lin-tso. This file turns
// requests into responses; ServiceLink carries them. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/systems/maelstrom/service_stores.hpp"

namespace squall::harness::maelstrom {

[[nodiscard]] bool is_service(std::string_view name);

/// Returns whether `name` is one of the key-value services.
[[nodiscard]] bool is_store(std::string_view name);

class Services {
  public:
    explicit Services(std::uint64_t seed, std::size_t bytes_max = std::size_t{512} << 20U);

    /// Executes `line`, which `read_envelope` has accepted and which is addressed to a service.
    /// Returns the response without a newline, or nothing if `line` is itself a response. Throws
    /// Failure when the stores exceed `bytes_max`.
    [[nodiscard]] std::optional<std::string> respond(std::string_view line);

  private:
    [[nodiscard]] FoundValue apply(const std::string& service,
                                   const std::string& client,
                                   const StoreRequest& request);

    std::size_t bytes_max_;
    SequentialStore linearizable_;
    SequentialStore sequential_;
    LastWriteWinsStore eventual_;
    std::uint64_t next_timestamp_ = 0;
};

}  // namespace squall::harness::maelstrom
