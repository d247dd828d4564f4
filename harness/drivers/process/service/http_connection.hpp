// One connection over which a client asks a node by HTTP/1.1 or RESP, one request at a time. Never
// sends a request twice and follows no redirection: both would make history untrue.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "harness/drivers/process/link/addresses.hpp"
#include "harness/drivers/process/service/service_transport.hpp"
#include "harness/systems/services/exchange.hpp"

namespace boost::asio {
class io_context;
}

namespace squall::harness::process {

class ServiceNetwork;
class TlsContext;

/// The values of `Lost::why` when a response came, but could not be read.
inline constexpr const char* oversized_response = "the response is too long";
inline constexpr const char* malformed_resp = "the response is not RESP";

class HttpConnection {
  public:
    using Refused = ServiceTransport::Refused;
    using Lost = ServiceTransport::Lost;
    using Outcome = std::variant<services::HttpAnswer, Refused, Lost>;

    virtual ~HttpConnection() = default;

    /// Whether it can be asked: nobody waits, and the node has not closed it.
    [[nodiscard]] virtual bool idle() const = 0;

    /// `done` is called once from the io_context, unless it is closed before.
    virtual void ask(const services::HttpRequest& request,
                     std::function<void(const Outcome&)> done) = 0;

    virtual void close() = 0;
};

/// One request and its response as bytes, for a connection that is no socket.
class ExchangeBytes {
  public:
    virtual ~ExchangeBytes() = default;

    /// Consumes received bytes, and returns the outcome once it is known. `ended`: no more will
    /// come.
    [[nodiscard]] virtual std::optional<HttpConnection::Outcome> read(std::string& received,
                                                                      bool ended) = 0;

    std::string request;
    bool reusable = false;  ///< After a response: the connection can carry another request.
};

[[nodiscard]] std::unique_ptr<ExchangeBytes> exchange_bytes(const services::Description& service,
                                                            const Endpoint& endpoint,
                                                            const services::HttpRequest& request);

/// Names and values, for every request of a connection.
using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

/// `socket`: a TCP socket, not connected, that now belongs to the connection.
/// Each request reads `headers` anew, because the setup may capture a value for them.
[[nodiscard]] std::shared_ptr<HttpConnection> open_http(boost::asio::io_context& io,
                                                        int socket,
                                                        const Endpoint& endpoint,
                                                        const HttpHeaders* headers = nullptr,
                                                        TlsContext* tls = nullptr);

/// `auth`: the arguments of AUTH, which then precedes the first request.
[[nodiscard]] std::shared_ptr<HttpConnection> open_redis(boost::asio::io_context& io,
                                                         int socket,
                                                         const Endpoint& endpoint,
                                                         std::vector<std::string> auth = {});

/// As the service is spoken to.
[[nodiscard]] std::shared_ptr<HttpConnection> open_to(const services::Description& service,
                                                      boost::asio::io_context& io,
                                                      const ServiceNetwork& network,
                                                      const Endpoint& endpoint);

}  // namespace squall::harness::process
