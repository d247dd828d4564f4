// The client side of admission: sends requests to the members of a cluster. No single member is
// relied on, since it may be down, removed, or wrong about the leader. Not thread-safe.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/api/admission.hpp"
#include "raft/net/tls_files.hpp"

namespace squall::raft::api {

/// Between two admission requests.
inline constexpr auto admission_pause = std::chrono::milliseconds(20);

class Contacts {
  public:
    /// Throws std::runtime_error if `first` is not an address.
    Contacts(const std::string& first, std::uint64_t cluster, std::optional<net::TlsFiles> tls);

    /// Sends one request; a missing response counts as `later`. Learns the addresses in the
    /// response, and turns to the next member unless the request is done.
    [[nodiscard]] AdmissionReply send(const AdmissionRequest& request,
                                      std::chrono::steady_clock::time_point deadline);

  private:
    std::uint64_t cluster_;
    std::optional<net::TlsFiles> tls_;
    std::vector<std::string> addresses_;
    std::size_t current_ = 0;
};

}  // namespace squall::raft::api
