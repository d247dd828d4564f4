// TLS for the clients of a service. Only tls.cpp includes OpenSSL, which a build may lack.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/ip/tcp.hpp>

#include "harness/systems/services/description.hpp"

namespace squall::harness::process {

/// One connection. Its socket must outlive it, and it must outlive its operations.
class TlsSession {
  public:
    using Done = std::function<void(const boost::system::error_code&, std::size_t)>;

    TlsSession() = default;
    TlsSession(const TlsSession&) = delete;
    TlsSession& operator=(const TlsSession&) = delete;
    virtual ~TlsSession() = default;

    virtual void handshake(Done done) = 0;
    virtual void read_some(boost::asio::mutable_buffer buffer, Done done) = 0;
    virtual void write(std::string bytes, Done done) = 0;
};

class TlsContext {
  public:
    /// The paths are final. Throws Failure if this build has no TLS.
    explicit TlsContext(services::Tls settings);

    /// The first call reads the files, which node.prepare may have written. Throws Failure.
    [[nodiscard]] std::unique_ptr<TlsSession> open(boost::asio::ip::tcp::socket& socket);

  private:
    struct Loaded;

    services::Tls settings_;
    std::shared_ptr<Loaded> loaded_;
};

}  // namespace squall::harness::process
