// A real server on a port of the system's choice, and clients that speak to it through sockets.
#include "raft/api/line_server.hpp"

#include <deque>
#include <future>
#include <stdexcept>
#include <string>

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <gtest/gtest.h>

namespace squall::raft::api {
namespace {

using boost::asio::ip::tcp;

class TextClient {
  public:
    explicit TextClient(const LineServer& server) {
        const std::string address = server.address();
        const auto port = std::stoul(address.substr(address.rfind(':') + 1));
        socket_.connect(
            {boost::asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(port)});
    }

    void send(const std::string& bytes) { boost::asio::write(socket_, boost::asio::buffer(bytes)); }

    /// Everything that comes until the server has closed the connection.
    std::string rest() {
        boost::system::error_code end;
        socket_.shutdown(tcp::socket::shutdown_send, end);
        std::string received;
        boost::asio::read(socket_, boost::asio::dynamic_buffer(received), end);
        return received;
    }

  private:
    boost::asio::io_context io_;
    tcp::socket socket_{io_};
};

std::string in_brackets(const std::string& line) {
    return "[" + line + "]";
}

TEST(LineServer, AnswersEachLineInOrder) {
    const LineServer server("127.0.0.1:0", in_brackets);
    TextClient client(server);

    client.send("one\ntwo\r\n\nthr");
    client.send("ee\n");

    EXPECT_EQ(client.rest(), "[one]\n[two]\n[]\n[three]\n");
}

TEST(LineServer, AnExceptionFailsOnlyItsLine) {
    const LineServer server("localhost:0", [](const std::string& line) {
        return line == "bad" ? throw std::runtime_error("two\nlines") : line;
    });
    TextClient client(server);

    client.send("bad\ngood\n");

    EXPECT_EQ(client.rest(), "Error: two lines\ngood\n");
}

TEST(LineServerLifeCycle, StopsFromAnAnswerAndFromSeveralThreads) {
    LineServer server("127.0.0.1:0", [&server](const std::string& line) {
        server.stop();
        return line;
    });
    TextClient client(server);

    client.send("stop\n");

    EXPECT_EQ(client.rest(), "");
    const auto other = std::async(std::launch::async, [&server] { server.stop(); });
    server.stop();
}

TEST(LineServer, DoesNotAnswerALineThatWasCutOff) {
    const LineServer server("127.0.0.1:0", in_brackets);
    TextClient client(server);

    client.send("whole\npart");

    EXPECT_EQ(client.rest(), "[whole]\n");
}

TEST(LineServer, SkipsALineThatIsTooLong) {
    const LineServer server("127.0.0.1:0", in_brackets);
    const std::string longest(LineServer::longest_line_bytes, 'x');
    TextClient client(server);

    client.send(longest + "\n" + longest + "x\n" + longest + longest + longest + "\nnext\n");

    EXPECT_EQ(client.rest(),
              "[" + longest + "]\n" + "Error: the line has more than 65536 bytes\n" +
                  "Error: the line has more than 65536 bytes\n" + "[next]\n");
}

TEST(LineServer, RefusesMoreConnectionsThanItHasPlaces) {
    const LineServer server("127.0.0.1:0", in_brackets);
    std::deque<TextClient> clients;
    for (std::size_t i = 0; i < LineServer::most_connections; ++i) {
        clients.emplace_back(server);
    }

    EXPECT_EQ(TextClient(server).rest(),
              "Error: there are 64 connections already, try again later\n");

    // A place is free again once the server has noticed that a client has gone.
    EXPECT_EQ(clients.front().rest(), "");
    std::string answer;
    do {
        TextClient next(server);
        next.send("x\n");
        answer = next.rest();
    } while (answer != "[x]\n");
}

TEST(LineServer, StopsAlthoughClientsAreConnected) {
    LineServer server("127.0.0.1:0", in_brackets);
    TextClient client(server);

    server.stop();

    EXPECT_EQ(client.rest(), "");
}

TEST(LineServer, SaysWhatIsWrongWithAnAddress) {
    const LineServer server("127.0.0.1:0", in_brackets);

    try {
        const LineServer second(server.address(), in_brackets);
        FAIL() << "two servers listen on one port";
    } catch (const std::runtime_error& error) {
        EXPECT_EQ(
            error.what(),
            "cannot listen on " + server.address() +
                " (port for clients): Address already in use; choose another address or port");
    }
    EXPECT_THROW(LineServer("localhost", in_brackets), std::runtime_error);
}

}  // namespace
}  // namespace squall::raft::api
