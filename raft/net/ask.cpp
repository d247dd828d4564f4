#include "raft/net/ask.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <fmt/format.h>

#include "raft/net/dialler.hpp"
#include "raft/net/hello.hpp"

namespace squall::raft::net {

Answer ask(const Address& node,
           std::uint64_t cluster,
           std::string_view question,
           std::chrono::milliseconds patience,
           const std::optional<TlsFiles>& tls) {
    Traffic traffic;
    boost::asio::io_context io(1);
    Dialler dialler(io, {load_tls(tls), Resolver::system(), patience}, traffic);
    Answer answer;
    const auto fail = [&](std::string_view problem) {
        answer.problem = fmt::format("{}: {}", to_string(node), problem);
        io.stop();
    };
    boost::asio::steady_timer deadline(io, patience);
    deadline.async_wait([&](const boost::system::error_code&) { fail("Connection timed out"); });
    dialler.dial(node, [&](const Dialler::Result& dialled) {
        Connection* connection = dialled.connection.get();
        answer.reached = connection != nullptr || dialled.failed == Dialler::Step::handshake;
        if (connection == nullptr) {
            fail(dialled.problem);
            return;
        }
        connection->on_frame([&](std::string_view payload) {
            answer.payload = payload;
            io.stop();
            return false;
        });
        connection->on_close([&fail, connection] {
            fail(connection->problem().empty()
                     ? "closed without a response; check the port, the cluster number and TLS"
                     : connection->problem());
        });
        connection->queue(encode(Hello{DiallerRole::client, cluster, no_node, no_node}));
        connection->queue(question);
        connection->flush();
    });
    io.run();
    return answer;
}

}  // namespace squall::raft::net
