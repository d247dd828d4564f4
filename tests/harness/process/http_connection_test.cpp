#include "harness/drivers/process/service/http_connection.hpp"

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <sys/socket.h>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <gtest/gtest.h>

#include "support.hpp"

namespace squall::harness::process::test {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

/// Answers each request with the next of its answers; an empty one closes the connection.
class Server {
  public:
    Server(asio::io_context& io, std::vector<std::string> answers)
        : answers_(std::move(answers)),
          acceptor_(io, {asio::ip::address_v4::loopback(), 0}),
          socket_(io) {
        accept();
    }

    [[nodiscard]] Endpoint endpoint() const {
        return {"127.0.0.1", acceptor_.local_endpoint().port()};
    }

    std::size_t requests = 0;
    std::size_t connections = 0;
    std::string received;

  private:
    void accept() {
        acceptor_.async_accept(socket_, [this](const auto& error) {
            if (!error) {
                ++connections;
                read();
            }
        });
    }

    void read() {
        socket_.async_read_some(asio::buffer(bytes_), [this](const auto& error, std::size_t size) {
            if (error) {
                socket_.close();
                accept();
                return;
            }
            received.append(bytes_.data(), size);
            const std::string& answer = answers_.at(requests++);
            if (answer.empty()) {
                socket_.close();
                accept();
                return;
            }
            asio::write(socket_, asio::buffer(answer));
            read();
        });
    }

    std::vector<std::string> answers_;
    tcp::acceptor acceptor_;
    tcp::socket socket_;
    std::array<char, 4096> bytes_{};
};

class HttpConnections : public ::testing::Test {
  protected:
    std::shared_ptr<HttpConnection> open(const Endpoint& endpoint) {
        return open_http(io, ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), endpoint);
    }

    std::unique_ptr<Server> serve(std::vector<std::string> answers) {
        return std::make_unique<Server>(io, std::move(answers));
    }

    HttpConnection::Outcome ask(HttpConnection& connection) {
        std::optional<HttpConnection::Outcome> outcome;
        connection.ask({"PUT", "/k", "7"}, [&](const auto& heard) { outcome = heard; });
        EXPECT_TRUE(run_until(io, [&] { return outcome.has_value(); }));
        return *outcome;
    }

    asio::io_context io;
};

}  // namespace

TEST_F(HttpConnections, AreKeptForTheNextRequest) {
    const auto server = serve({"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhi",
                               "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"});
    const auto connection = open(server->endpoint());

    const auto first = std::get<services::HttpAnswer>(ask(*connection));
    EXPECT_EQ(first.status, 200U);
    EXPECT_EQ(first.body, "hi");
    ASSERT_TRUE(connection->idle());
    EXPECT_EQ(std::get<services::HttpAnswer>(ask(*connection)).status, 503U);
    EXPECT_EQ(server->connections, 1U);
}

TEST_F(HttpConnections, SendTheHeadersThatTheyWereGiven) {
    const auto server = serve({"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"});
    const HttpHeaders headers{{"Authorization", "Bearer a"}, {"Content-Type", "text/plain"}};
    const auto connection = open_http(
        io, ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), server->endpoint(), &headers);

    ask(*connection);

    EXPECT_NE(server->received.find("Authorization: Bearer a\r\n"), std::string::npos);
    EXPECT_NE(server->received.find("Content-Type: text/plain\r\n"), std::string::npos);
    EXPECT_EQ(server->received.find("application/json"), std::string::npos) << server->received;
}

// A library that asked again would have the write carried out twice.
TEST_F(HttpConnections, NeverAskTwice) {
    const auto server = serve({"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", "", "unused"});
    const auto connection = open(server->endpoint());
    ask(*connection);

    EXPECT_TRUE(std::holds_alternative<HttpConnection::Lost>(ask(*connection)));
    io.poll();
    EXPECT_EQ(server->requests, 2U);
    EXPECT_FALSE(connection->idle());
}

TEST_F(HttpConnections, LeaveAnAnswerThatDoesNotEndWhenThereIsEnough) {
    const auto server =
        serve({"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
               "4\r\none\n\r\n4\r\ntwo\n\r\n"});
    const auto connection = open(server->endpoint());
    std::optional<HttpConnection::Outcome> outcome;
    services::HttpRequest request{"GET", "/changes", ""};
    request.enough = [](const std::string& body) { return body.ends_with("two\n"); };

    connection->ask(request, [&](const auto& heard) { outcome = heard; });

    ASSERT_TRUE(run_until(io, [&] { return outcome.has_value(); }));
    EXPECT_EQ(std::get<services::HttpAnswer>(*outcome).body, "one\ntwo\n");
    EXPECT_FALSE(connection->idle()) << "what still comes is nobody's";
}

TEST_F(HttpConnections, SkipInterimResponses) {
    const std::string interim =
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n";
    const std::string head = "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n";
    const auto server = serve({interim + head + "1", head + "2", interim + head + "3"});
    const auto connection = open(server->endpoint());

    EXPECT_EQ(std::get<services::HttpAnswer>(ask(*connection)).body, "1");
    EXPECT_EQ(std::get<services::HttpAnswer>(ask(*connection)).body, "2");
    std::optional<HttpConnection::Outcome> streamed;
    services::HttpRequest request{"GET", "/changes", ""};
    request.enough = [](const std::string& body) { return !body.empty(); };
    connection->ask(request, [&](const auto& heard) { streamed = heard; });
    ASSERT_TRUE(run_until(io, [&] { return streamed.has_value(); }));
    EXPECT_EQ(std::get<services::HttpAnswer>(*streamed).body, "3");
}

TEST_F(HttpConnections, TakeLongHeadersAndNoBodyAfterHead) {
    const auto server =
        serve({"HTTP/1.1 200 OK\r\nContent-Length: 5\r\nCookie: " + std::string(20'000, 'c') +
               "\r\n\r\n"});
    const auto connection = open(server->endpoint());
    std::optional<HttpConnection::Outcome> outcome;

    connection->ask({"HEAD", "/health", ""}, [&](const auto& heard) { outcome = heard; });

    ASSERT_TRUE(run_until(io, [&] { return outcome.has_value(); }));
    EXPECT_EQ(std::get<services::HttpAnswer>(*outcome).status, 200U);
}

TEST_F(HttpConnections, AreNotReusedAfterAResponseTooMany) {
    const std::string response = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
    const auto server = serve({response + response});
    const auto connection = open(server->endpoint());

    EXPECT_EQ(std::get<services::HttpAnswer>(ask(*connection)).status, 200U);
    EXPECT_FALSE(connection->idle());
}

TEST_F(HttpConnections, TellWhenNothingWasSent) {
    Endpoint nobody;
    {
        const auto server = serve({});
        nobody = server->endpoint();
    }
    EXPECT_TRUE(std::holds_alternative<HttpConnection::Refused>(ask(*open(nobody))));
}

}  // namespace squall::harness::process::test
