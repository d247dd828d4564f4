// Certificates that tests generate, in a directory that is removed with the object.
#pragma once

#include <filesystem>
#include <string>

#include "raft/net/address.hpp"
#include "raft/net/tls_files.hpp"

namespace squall::raft::net::test {

class Authority {
  public:
    /// With a `parent`, it is an intermediate CA.
    explicit Authority(const Authority* parent = nullptr);
    ~Authority();
    Authority(const Authority&) = delete;
    Authority& operator=(const Authority&) = delete;

    [[nodiscard]] std::string ca() const { return directory_ / "ca.pem"; }

    /// Returns a new certificate of this authority, for a program that trusts `trusted`. Negative
    /// `days` make it an expired one.
    [[nodiscard]] TlsFiles issue(const Authority& trusted, int days = 1);

    [[nodiscard]] TlsFiles issue() { return issue(*this); }

  private:
    void sign(const std::string& stem, int days, bool is_ca) const;

    std::filesystem::path directory_;
    int issued_ = 0;
};

/// Sends a hello and `request` over TLS without a certificate. Returns whether a response arrived.
[[nodiscard]] bool served_without_certificate(const Address& node, const std::string& request);

}  // namespace squall::raft::net::test
