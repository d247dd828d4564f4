#include "harness/drivers/process/service/http_connection.hpp"

#include <optional>
#include <sstream>
#include <utility>

#include <boost/beast/core/buffers_prefix.hpp>
#include <boost/beast/core/buffers_to_string.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include "harness/drivers/process/service/service_network.hpp"
#include "harness/drivers/process/service/tcp_connection.hpp"
#include "harness/drivers/process/service/tls.hpp"
#include "harness/support/bounded_text.hpp"
#include "harness/systems/services/resp.hpp"

namespace squall::harness::process {

namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr unsigned http_1_1 = 11;
constexpr std::uint64_t answer_bytes_max = std::uint64_t{8} << 20U;
constexpr std::uint64_t hashed_bytes_max = std::uint64_t{1} << 30U;
constexpr std::uint32_t http_header_bytes_max = std::uint32_t{1} << 20U;

/// A server may send these before its response, unasked (RFC 9110, section 15.2).
bool is_interim(unsigned status) {
    return http::to_status_class(status) == http::status_class::informational;
}

HttpConnection::Lost loss_by(const error_code& error) {
    const bool too_long = error == http::error::body_limit || error == http::error::header_limit;
    return {too_long ? oversized_response : error.message()};
}

http::request<http::string_body> message_of(const services::HttpRequest& request,
                                            const std::string& host,
                                            const HttpHeaders* headers) {
    http::request<http::string_body> message;
    message.version(http_1_1);
    message.method_string(request.method);
    message.target(request.path);
    message.set(http::field::host, host);
    message.set(http::field::user_agent, "squall");
    message.body() = request.body;
    if (!request.body.empty()) {
        message.set(http::field::content_type, "application/json");
    }
    if (headers != nullptr) {
        for (const auto& [name, value] : *headers) {
            message.set(name, value);
        }
    }
    message.prepare_payload();
    return message;
}

/// The stream that Beast reads and writes: the socket, or a TLS session on it.
class Channel {
  public:
    using executor_type = tcp::socket::executor_type;  // NOLINT(readability-identifier-naming)

    Channel(tcp::socket& socket, TlsContext* tls)
        : socket_(socket), tls_(tls == nullptr ? nullptr : tls->open(socket)) {}

    [[nodiscard]] executor_type get_executor() { return socket_.get_executor(); }

    void handshake(const TlsSession::Done& done) {
        if (tls_) {
            tls_->handshake(done);
        } else {
            done({}, 0);
        }
    }

    template <typename Buffers, typename Handler>
    void async_read_some(const Buffers& buffers, Handler&& handler) {
        if (tls_) {
            tls_->read_some(boost::beast::buffers_front(buffers),
                            copyable(std::forward<Handler>(handler)));
        } else {
            socket_.async_read_some(buffers, std::forward<Handler>(handler));
        }
    }

    template <typename Buffers, typename Handler>
    void async_write_some(const Buffers& buffers, Handler&& handler) {
        if (tls_) {
            std::string bytes = boost::beast::buffers_to_string(buffers);
            tls_->write(std::move(bytes), copyable(std::forward<Handler>(handler)));
        } else {
            socket_.async_write_some(buffers, std::forward<Handler>(handler));
        }
    }

  private:
    template <typename Handler>
    static TlsSession::Done copyable(Handler handler) {
        return [shared = std::make_shared<Handler>(std::move(handler))](
                   const error_code& error, std::size_t size) { (*shared)(error, size); };
    }

    tcp::socket& socket_;
    std::unique_ptr<TlsSession> tls_;
};

class Connection final : public TcpConnection, public std::enable_shared_from_this<Connection> {
  public:
    Connection(asio::io_context& io,
               int socket,
               const Endpoint& endpoint,
               const HttpHeaders* headers,
               TlsContext* tls)
        : TcpConnection(io, socket, endpoint),
          channel_(socket_, tls),
          host_(to_string(endpoint)),
          headers_(headers) {}

    void ask(const services::HttpRequest& request,
             std::function<void(const Outcome&)> done) override {
        done_ = std::move(done);
        enough_ = request.enough;
        hashed_.reset();
        if (request.hashable) {
            hashed_.emplace(answer_bytes_max);
            buffer_.reserve(std::size_t{64} << 10U);  // Beast reads as much as fits.
        }
        request_ = message_of(request, host_, headers_);
        if (connected_) {
            write();
            return;
        }
        connect([self = shared_from_this()] { self->handshake(); });
    }

  private:
    using Parser = http::response_parser<http::string_body>;

    void handshake() {
        channel_.handshake([self = shared_from_this()](const error_code& error, std::size_t) {
            if (error) {
                self->end(Refused{"TLS handshake: " + error.message()});
            } else if (!self->closed_) {
                self->write();
            }
        });
    }

    void write() {
        http::async_write(
            channel_, request_, [self = shared_from_this()](const error_code& error, std::size_t) {
                if (error) {
                    self->end(Lost{error.message()});
                } else if (!self->closed_) {
                    self->read();
                }
            });
    }

    void read() {
        auto& parser = parser_.emplace();
        parser.body_limit(hashed_ ? hashed_bytes_max : answer_bytes_max);
        parser.header_limit(http_header_bytes_max);
        parser.skip(request_.method() == http::verb::head);
        if (enough_ || hashed_) {
            read_on(parser);
            return;
        }
        http::async_read(
            channel_,
            buffer_,
            parser,
            [self = shared_from_this()](const error_code& error, std::size_t) {
                if (error) {
                    self->end(loss_by(error));
                    return;
                }
                auto answer = self->parser_->release();
                if (is_interim(answer.result_int())) {
                    self->read();
                    return;
                }
                // Bytes behind the response would be taken for the next one.
                const bool kept = answer.keep_alive() && self->buffer_.size() == 0;
                if (kept) {
                    self->watch();
                }
                self->end(services::HttpAnswer{answer.result_int(), std::move(answer.body())},
                          kept);
            });
    }

    /// An answer that does not end is read until there is enough of it. What would still come
    /// belongs to nobody, so the connection ends with it.
    void read_on(Parser& parser) {
        http::async_read_some(
            channel_,
            buffer_,
            parser,
            [self = shared_from_this(), &parser](const error_code& error, std::size_t) {
                if (self->closed_) {
                    return;
                }
                std::string& body = parser.get().body();
                if (self->hashed_) {
                    self->hashed_->append(body);
                    body.clear();
                }
                if (error) {
                    self->end(loss_by(error));
                } else if (parser.is_done() && is_interim(parser.get().result_int())) {
                    self->read();
                } else if (parser.is_done() ||
                           (parser.is_header_done() && self->enough_ && self->enough_(body))) {
                    self->end(services::HttpAnswer{
                        parser.get().result_int(),
                        self->hashed_ ? self->hashed_->text() : std::move(body)});
                } else {
                    self->read_on(parser);
                }
            });
    }

    /// What comes while nobody waits can only be the end.
    void watch() {
        socket_.async_wait(tcp::socket::wait_read,
                           [self = shared_from_this()](const error_code& error) {
                               if (!error && self->idle()) {
                                   self->close();
                               }
                           });
    }

    Channel channel_;
    std::string host_;
    const HttpHeaders* headers_;
    std::function<bool(const std::string&)> enough_;
    std::optional<BoundedText> hashed_;
    http::request<http::string_body> request_;
    std::optional<Parser> parser_;
    boost::beast::flat_buffer buffer_;
};

class HttpBytes final : public ExchangeBytes {
  public:
    explicit HttpBytes(const services::HttpRequest& asked)
        : enough_(asked.enough), hashable_(asked.hashable), head_(asked.method == "HEAD") {
        expect();
    }

    std::optional<HttpConnection::Outcome> read(std::string& received, bool ended) override {
        error_code error;
        while (!received.empty() && !parser_->is_done() && !error) {
            received.erase(0, parser_->put(asio::buffer(received), error));
            if (parser_->is_done() && is_interim(parser_->get().result_int())) {
                expect();
            }
        }
        error = error == http::error::need_more ? error_code() : error;
        if (ended && !error && !parser_->is_done()) {
            parser_->got_some() ? parser_->put_eof(error)
                                : static_cast<void>(error = http::error::end_of_stream);
        }
        if (error) {
            return loss_by(error);
        }
        auto& response = parser_->get();
        if (!parser_->is_done() &&
            !(parser_->is_header_done() && enough_ && enough_(response.body()))) {
            return std::nullopt;
        }
        reusable = parser_->is_done() && response.keep_alive() && received.empty();
        BoundedText body(answer_bytes_max);
        body.append(response.body());
        return services::HttpAnswer{response.result_int(), body.text()};
    }

  private:
    void expect() {
        parser_.emplace().body_limit(hashable_ ? hashed_bytes_max : answer_bytes_max);
        parser_->header_limit(http_header_bytes_max);
        parser_->skip(head_);
    }

    std::function<bool(const std::string&)> enough_;
    bool hashable_;
    bool head_;
    std::optional<http::response_parser<http::string_body>> parser_;
};

class RespBytes final : public ExchangeBytes {
  public:
    std::optional<HttpConnection::Outcome> read(std::string& received, bool ended) override {
        const services::RespAnswer found = services::read_resp(received);
        if (found.malformed || (found.consumed == 0 && ended)) {
            return HttpConnection::Lost{found.malformed ? malformed_resp : "End of file"};
        }
        received.erase(0, found.consumed);
        reusable = received.empty();
        return found.consumed == 0 ? std::nullopt
                                   : std::optional<HttpConnection::Outcome>(found.answer);
    }
};

}  // namespace

std::unique_ptr<ExchangeBytes> exchange_bytes(const services::Description& service,
                                              const Endpoint& endpoint,
                                              const services::HttpRequest& request) {
    if (service.redis) {
        auto exchange = std::make_unique<RespBytes>();
        exchange->request = services::to_resp(request.words);
        return exchange;
    }
    auto exchange = std::make_unique<HttpBytes>(request);
    std::ostringstream bytes;
    bytes << message_of(request, to_string(endpoint), &service.headers);
    exchange->request = std::move(bytes).str();
    return exchange;
}

std::shared_ptr<HttpConnection> open_http(asio::io_context& io,
                                          int socket,
                                          const Endpoint& endpoint,
                                          const HttpHeaders* headers,
                                          TlsContext* tls) {
    return std::make_shared<Connection>(io, socket, endpoint, headers, tls);
}

std::shared_ptr<HttpConnection> open_to(const services::Description& service,
                                        asio::io_context& io,
                                        const ServiceNetwork& network,
                                        const Endpoint& endpoint) {
    const int socket = network.client_socket();
    return service.redis ? open_redis(io, socket, endpoint, service.auth)
                         : open_http(io, socket, endpoint, &service.headers, network.tls());
}

}  // namespace squall::harness::process
