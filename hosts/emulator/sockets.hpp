// Stream sockets. TCP to another node is a connection of the lock-step protocol, whose `connect`
// names the port. Both ends of a local connection are objects of this process. Buffers have no
// limit, so a write never blocks.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <netinet/in.h>
#include <string>

#include "hosts/emulator/descriptors.hpp"
#include "hosts/emulator/json.hpp"

namespace squall::emulator {

/// A message on a connection.
struct Segment {
    std::string peer;
    std::string connection;
    std::string_view type;
    Json body;
};

void receive_segment(const Segment& segment);

struct Address {
    in_addr_t host = INADDR_ANY;  ///< In the host's byte order, as is the port.
    std::uint16_t port = 0;
    std::string path{};  ///< Of a Unix socket. It is only a name, and makes no file.

    friend bool operator==(const Address&, const Address&) = default;
};

class Socket final : public Description {
  public:
    enum class State : std::uint8_t { fresh, listening, connecting, connected, ended };
    enum class Signal : std::uint8_t { connected, data, close, reset };

    Socket(int address_family, int creation_flags);
    ~Socket() override;

    long read(std::span<char> into) override { return receive(into, 0); }

    long write(std::string_view bytes) override { return send(bytes, 0); }

    long status(struct stat& into) const override;
    [[nodiscard]] unsigned events() const override;

    [[nodiscard]] std::size_t unread() const override { return received_.size(); }

    long bind(Address address);
    long listen();
    /// Returns null if no connection waits, and this socket may wait no longer.
    [[nodiscard]] std::shared_ptr<Socket> accept();
    long connect(const Address& address);
    long shutdown(int how);
    long receive(std::span<char> into, int call_flags);
    long send(std::string_view bytes, int call_flags);

    /// Connects two sockets of this process.
    void pair_with(Socket& other);
    /// Returns the other end of a new connection, or null if nothing listens at that address.
    static Socket* admit(int family, const Address& to, const Address& from);
    /// Makes it the end of a connection of the protocol.
    void attach(const std::string& peer, const std::string& connection);
    void hear(Signal signal, std::string_view bytes);
    /// Tells Squall, which sends the data again, after what time the socket gives it up.
    void announce_patience() const;

    const int family;
    State state = State::fresh;
    Address local;
    Address remote;
    int error = 0;                                       ///< As in the kernel, it is reported once.
    std::map<std::pair<int, int>, std::string> options;  ///< By level and name.

  private:
    [[nodiscard]] Nanos deadline(int option) const;
    [[nodiscard]] long dial(const Address& address);
    [[nodiscard]] bool has_option(int name) const;
    void reset_backlog();
    void tell(Signal signal, std::string_view bytes = {});

    bool bound_ = false;
    bool input_ended_ = false;
    bool peer_closed_ = false;
    bool output_ended_ = false;
    bool connect_pending_ = false;  ///< No call of connect has returned its result yet.
    std::string received_;
    std::deque<std::shared_ptr<Socket>> backlog_;
    std::string peer_;
    std::string connection_;  ///< Empty if the other end is `twin_`.
    std::weak_ptr<Description> twin_;
};

}  // namespace squall::emulator
