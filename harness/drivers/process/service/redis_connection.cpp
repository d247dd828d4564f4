// The same connection for services that speak RESP, as Redis does.
#include <array>
#include <string>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>

#include "harness/drivers/process/service/tcp_connection.hpp"
#include "harness/systems/services/answer_text.hpp"
#include "harness/systems/services/resp.hpp"

namespace squall::harness::process {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;

class RedisConnection final : public TcpConnection,
                              public std::enable_shared_from_this<RedisConnection> {
  public:
    RedisConnection(asio::io_context& io,
                    int socket,
                    const Endpoint& endpoint,
                    std::vector<std::string> auth)
        : TcpConnection(io, socket, endpoint), auth_(std::move(auth)) {}

    void ask(const services::HttpRequest& request,
             std::function<void(const Outcome&)> done) override {
        done_ = std::move(done);
        written_ = services::to_resp(request.words);
        if (!auth_.empty()) {
            auth_.insert(auth_.begin(), "AUTH");
            held_ = std::exchange(written_, services::to_resp(std::exchange(auth_, {})));
        }
        if (connected_) {
            write();
            return;
        }
        connect([self = shared_from_this()] { self->write(); });
    }

  private:
    void write() {
        if (closed_) {
            return;
        }
        asio::async_write(socket_,
                          asio::buffer(written_),
                          [self = shared_from_this()](const error_code& error, std::size_t) {
                              if (error) {
                                  self->lose(error.message());
                              }
                          });
        if (!reading_) {
            read();
        }
    }

    /// Always under way, so that the end of the connection is noticed.
    void read() {
        reading_ = true;
        socket_.async_read_some(
            asio::buffer(chunk_),
            [self = shared_from_this()](const error_code& error, std::size_t size) {
                if (error) {
                    self->lose(error.message());
                    return;
                }
                self->received_.append(self->chunk_.data(), size);
                self->take();
                if (!self->closed_) {
                    self->read();
                }
            });
    }

    void take() {
        const services::RespAnswer found = services::read_resp(received_);
        // What comes while nobody waits is nobody's answer.
        if (found.malformed || (found.consumed > 0 && !done_)) {
            lose(malformed_resp);
        } else if (found.consumed > 0 && !held_.empty()) {
            received_.erase(0, found.consumed);
            if (services::is_good(found.answer)) {
                written_ = std::exchange(held_, {});
                write();
            } else {
                lose("AUTH failed: " + found.answer.body);
            }
        } else if (found.consumed > 0) {
            received_.erase(0, found.consumed);
            std::exchange(done_, nullptr)(found.answer);
        }
    }

    void lose(const std::string& why) {
        end(held_.empty() ? Outcome(Lost{why}) : Outcome(Refused{why}));
    }

    std::vector<std::string> auth_;  ///< Until it is sent.
    std::string held_;               ///< The first request, until AUTH has succeeded.
    bool reading_ = false;
    std::string written_;
    std::string received_;
    std::array<char, std::size_t{16} << 10U> chunk_{};
};

}  // namespace

std::shared_ptr<HttpConnection> open_redis(asio::io_context& io,
                                           int socket,
                                           const Endpoint& endpoint,
                                           std::vector<std::string> auth) {
    return std::make_shared<RedisConnection>(io, socket, endpoint, std::move(auth));
}

}  // namespace squall::harness::process
