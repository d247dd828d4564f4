// The files for mutual TLS. Both ends of a connection present a certificate, and each accepts
// any certificate that the CA has signed, whatever names it holds. A certificate therefore gives
// full control of the cluster: use a CA of the cluster's own, and sign none for ordinary clients.
#pragma once

#include <string>

namespace squall::raft::net {

/// Paths of PEM files.
struct TlsFiles {
    std::string ca;           ///< The certificates of one or more trusted authorities.
    std::string certificate;  ///< This program's certificate, then any intermediate ones.
    std::string key;          ///< Its private key, without a password.
};

/// Returns whether this build has OpenSSL. Without it, a request for TLS throws std::runtime_error.
[[nodiscard]] bool tls_available();

}  // namespace squall::raft::net
