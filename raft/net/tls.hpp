// Mutual TLS 1.3 as a transformation of bytes. It touches no socket and has no timeouts: Connection
// moves the bytes, and Listener and Dialler limit the time of a handshake.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/net/tls_files.hpp"

namespace squall::raft::net {

/// One end of one connection.
class TlsSession {
  public:
    TlsSession() = default;
    virtual ~TlsSession() = default;
    TlsSession(const TlsSession&) = delete;
    TlsSession& operator=(const TlsSession&) = delete;

    /// Consumes bytes from the socket and appends their content to `plain`. Returns the reason if
    /// the session has ended, which is empty after an orderly shutdown.
    [[nodiscard]] virtual std::optional<std::string> decrypt(std::string_view received,
                                                             std::string& plain) = 0;

    /// Appends the bytes for the socket to `out`: pending handshake messages or alerts, then
    /// `plain`, which must be empty until the session is established. Returns false on failure.
    [[nodiscard]] virtual bool encrypt(std::string_view plain, std::string& out) = 0;

    /// Returns whether the other end's certificate was accepted. The other end of a dialled
    /// connection may still refuse ours.
    [[nodiscard]] virtual bool established() const = 0;
};

/// The loaded files. Thread-safe; sessions may outlive it.
class TlsContext {
  public:
    enum class Side : std::uint8_t { dialling, accepting };

    TlsContext() = default;
    virtual ~TlsContext() = default;
    TlsContext(const TlsContext&) = delete;
    TlsContext& operator=(const TlsContext&) = delete;

    [[nodiscard]] virtual std::unique_ptr<TlsSession> open(Side side) const = 0;

    /// Returns whether a certificate in the PEM file is trusted, or signed by a trusted authority.
    [[nodiscard]] virtual bool trusts(const std::string& path) const = 0;
};

/// Returns null without `files`. Throws std::runtime_error if a file is unusable, or if the build
/// has no OpenSSL.
[[nodiscard]] std::shared_ptr<const TlsContext> load_tls(const std::optional<TlsFiles>& files);

}  // namespace squall::raft::net
