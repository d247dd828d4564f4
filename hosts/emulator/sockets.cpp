#include "hosts/emulator/sockets.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <cstring>
#include <netinet/tcp.h>
#include <poll.h>
#include <vector>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/scheduler.hpp"
#include "hosts/emulator/signals.hpp"

namespace squall::emulator {

namespace {

/// Without a delay, a node that calls itself in a loop would let no time pass.
constexpr Nanos loopback_delay = 100 * microsecond;
constexpr std::uint16_t first_ephemeral_port = 32768;
constexpr std::uint16_t ephemeral_ports = 28000;
constexpr std::array<std::string_view, 4> signal_types{"connected", "data", "close", "reset"};

std::vector<Socket*> bound_sockets;
std::map<std::string, Socket*> connections;
std::uint64_t dials = 0;
std::uint64_t ports_chosen = 0;

/// All clients share the address of "c".
in_addr_t host_of(const std::string& name) {
    const auto& addresses = incarnation().addresses;
    const auto found = addresses.find(name.starts_with('c') ? "c" : name);
    in_addr parsed{};
    return found != addresses.end() && inet_aton(found->second.c_str(), &parsed) != 0
               ? ntohl(parsed.s_addr)
               : INADDR_LOOPBACK;
}

bool is_own(in_addr_t host) {
    return host == INADDR_ANY || host >> 24U == IN_LOOPBACKNET ||
           host == host_of(incarnation().name);
}

bool overlap(const Address& a, const Address& b) {
    return a.port == b.port && a.path == b.path &&
           (a.host == b.host || a.host == INADDR_ANY || b.host == INADDR_ANY);
}

std::uint16_t choose_port() {
    return static_cast<std::uint16_t>(first_ephemeral_port + ports_chosen++ % ephemeral_ports);
}

}  // namespace

void receive_segment(const Segment& segment) {
    const auto found = connections.find(segment.connection);
    if (segment.type == "connect") {
        const auto port = [&](const char* name) {
            return static_cast<std::uint16_t>(segment.body[name].number());
        };
        if (Socket* accepted = Socket::admit(AF_INET,
                                             {host_of(incarnation().name), port("port")},
                                             {host_of(segment.peer), port("from_port")})) {
            accepted->attach(segment.peer, segment.connection);
            accepted->announce_patience();
        } else {
            send_control(segment.peer, segment.connection, "reset", R"(,"refused":true)");
        }
    } else if (found != connections.end()) {
        // Squall gives decoded data the type of its message.
        const Json data = segment.body["base64"];
        const auto index = std::ranges::find(signal_types, segment.type) - signal_types.begin();
        found->second->hear(
            data.present() ? Socket::Signal::data : static_cast<Socket::Signal>(index),
            data.bytes());
    } else if (segment.body["base64"].present()) {
        send_control(segment.peer, segment.connection, "reset");
    }
}

Socket::Socket(int address_family, int creation_flags)
    : Description(O_RDWR | (creation_flags & SOCK_NONBLOCK)), family(address_family) {}

Socket::~Socket() {
    linger lingering{};
    options[{SOL_SOCKET, SO_LINGER}].copy(word_cast<char*>(&lingering), sizeof(lingering));
    const bool aborts = !received_.empty() || state == State::connecting ||
                        (lingering.l_onoff != 0 && lingering.l_linger == 0 && family == AF_INET);
    reset_backlog();
    if (state == State::connecting || (state == State::connected && aborts)) {
        tell(Signal::reset);
    } else if (state == State::connected && (!output_ended_ || family == AF_UNIX)) {
        tell(Signal::close);
    }
    if (const auto twin = twin_.lock(); twin && family == AF_UNIX) {
        static_cast<Socket&>(*twin).output_ended_ = true;
    }
    connections.erase(connection_);
    std::erase(bound_sockets, this);
}

/// Connections that were never accepted are reset like those that were never established.
void Socket::reset_backlog() {
    for (const std::shared_ptr<Socket>& waiting : std::exchange(backlog_, {})) {
        waiting->state = waiting->state == State::connected ? State::connecting : waiting->state;
    }
}

bool Socket::has_option(int name) const {
    const auto found = options.find({SOL_SOCKET, name});
    return found != options.end() && found->second.find_first_not_of('\0') != std::string::npos;
}

long Socket::status(struct stat& into) const {
    Description::status(into);
    into.st_mode = S_IFSOCK | ACCESSPERMS;
    return 0;
}

unsigned Socket::events() const {
    if (state == State::listening || state == State::connecting) {
        return backlog_.empty() ? 0U : POLLIN;
    }
    const bool closed = state == State::fresh || (input_ended_ && output_ended_);
    return POLLOUT | (received_.empty() ? 0U : POLLIN) | (input_ended_ ? POLLIN | POLLRDHUP : 0U) |
           (closed ? POLLHUP : 0U) | (error != 0 ? POLLERR : 0U);
}

Nanos Socket::deadline(int option) const {
    timeval timeout{};
    if (const auto found = options.find({SOL_SOCKET, option}); found != options.end()) {
        found->second.copy(word_cast<char*>(&timeout), sizeof(timeout));
    }
    const Nanos length = to_nanos({timeout.tv_sec, timeout.tv_usec * microsecond});
    return !blocks() ? 0 : length == 0 ? never : now() + length;
}

long Socket::bind(Address address) {
    if (bound_ || state != State::fresh || !is_own(address.host)) {
        return is_own(address.host) ? -EINVAL : -EADDRNOTAVAIL;
    }
    const auto taken = [&](const Socket* other) {
        const bool shared = family == AF_INET && has_option(SO_REUSEADDR) &&
                            other->has_option(SO_REUSEADDR) && other->state != State::listening;
        return !shared && overlap(other->local, address);
    };
    address.port = address.port == 0 && family == AF_INET ? choose_port() : address.port;
    if (std::ranges::any_of(bound_sockets, taken)) {
        if (has_option(SO_REUSEPORT)) {
            unsupported("for a second socket on one port");
        }
        return -EADDRINUSE;
    }
    local = std::move(address);
    bound_ = true;
    bound_sockets.push_back(this);
    return 0;
}

long Socket::listen() {
    if (state != State::fresh && state != State::listening) {
        return -EINVAL;
    }
    const long result = bound_ ? 0 : family == AF_INET ? bind({}) : -EINVAL;
    state = result == 0 ? State::listening : state;
    return result;
}

Socket* Socket::admit(int family, const Address& to, const Address& from) {
    for (Socket* listener : bound_sockets) {
        if (listener->state == State::listening && listener->family == family &&
            overlap(listener->local, to)) {
            Socket& accepted =
                *listener->backlog_.emplace_back(std::make_shared<Socket>(family, 0));
            accepted.state = State::connected;
            accepted.local = to;
            accepted.remote = from;
            accepted.options = listener->options;
            ++listener->arrivals;
            return &accepted;
        }
    }
    return nullptr;
}

std::shared_ptr<Socket> Socket::accept() {
    wait_until([this] { return !backlog_.empty() || state != State::listening; },
               deadline(SO_RCVTIMEO));
    if (backlog_.empty()) {
        return nullptr;
    }
    std::shared_ptr<Socket> accepted = std::move(backlog_.front());
    backlog_.pop_front();
    return accepted;
}

void Socket::pair_with(Socket& other) {
    twin_ = other.weak_from_this();
    other.twin_ = weak_from_this();
    state = other.state = State::connected;
}

void Socket::attach(const std::string& peer, const std::string& connection) {
    peer_ = peer;
    connection_ = connection;
    connections[connection] = this;
}

void Socket::announce_patience() const {
    const auto found = options.find({IPPROTO_TCP, TCP_USER_TIMEOUT});
    if (found != options.end() && !connection_.empty() && peer_.starts_with('n') &&
        incarnation().name.starts_with('n')) {
        unsigned milliseconds = 0;
        found->second.copy(word_cast<char*>(&milliseconds), sizeof(milliseconds));
        send_control(peer_, connection_, "patience", number_field("ms", milliseconds));
    }
}

long Socket::dial(const Address& address) {
    remote = address;
    input_ended_ = output_ended_ = peer_closed_ = false;
    if (family == AF_INET) {
        remote.host = address.host == INADDR_ANY ? INADDR_LOOPBACK : address.host;
        local.port = bound_ ? local.port : choose_port();
        local.host =
            remote.host >> 24U == IN_LOOPBACKNET ? INADDR_LOOPBACK : host_of(incarnation().name);
    }
    if (is_own(remote.host)) {
        if (Socket* accepted = admit(family, remote, local)) {
            pair_with(*accepted);
        } else if (family == AF_UNIX) {
            const auto named = [this](const Socket* other) { return other->local == remote; };
            return remote.path.starts_with('\0') || std::ranges::any_of(bound_sockets, named)
                       ? -ECONNREFUSED
                       : -ENOENT;
        } else {
            state = State::connecting;
            hear(Signal::reset, {});
        }
        return 0;
    }
    for (const auto& [node, text] : incarnation().addresses) {
        if (node != "c" && host_of(node) == remote.host) {
            const Incarnation& self = incarnation();
            attach(node,
                   self.name + "." + std::to_string(self.life) + "." + std::to_string(++dials));
            send_control(node,
                         connection_,
                         "connect",
                         number_field("port", remote.port) + number_field("from_port", local.port));
            announce_patience();
            state = State::connecting;
            return 0;
        }
    }
    return -ENETUNREACH;
}

long Socket::connect(const Address& address) {
    const bool again = state != State::fresh;
    if (again && !connect_pending_) {
        return -EISCONN;
    }
    if (const long refusal = again ? 0 : dial(address); refusal != 0) {
        return refusal;
    }
    connect_pending_ = true;
    if ((!again && !blocks() && family == AF_INET) ||
        !wait_until([this] { return state != State::connecting; }, deadline(SO_SNDTIMEO))) {
        return again ? -EALREADY : -EINPROGRESS;
    }
    connect_pending_ = false;
    if (state == State::connected) {
        return 0;
    }
    connections.erase(std::exchange(connection_, {}));
    state = State::fresh;
    input_ended_ = output_ended_ = false;
    return error != 0 ? -std::exchange(error, 0) : -ECONNABORTED;
}

long Socket::shutdown(int how) {
    if (how < SHUT_RD || how > SHUT_RDWR || state == State::connecting) {
        return how < SHUT_RD || how > SHUT_RDWR ? -EINVAL : -ENOTCONN;
    }
    ++changes;
    if (state == State::listening) {
        // Servers wake the thread that accepts in this way.
        if (how != SHUT_WR) {
            state = State::fresh;
            reset_backlog();
        }
        return 0;
    }
    const bool connected = state == State::connected;
    input_ended_ = input_ended_ || how != SHUT_WR;
    if (how != SHUT_RD && !std::exchange(output_ended_, true) && connected) {
        tell(Signal::close);
    }
    if (const auto twin = twin_.lock(); twin && family == AF_UNIX) {
        static_cast<Socket&>(*twin).output_ended_ |= how != SHUT_WR;
        ++twin->changes;
    }
    state = family == AF_INET && output_ended_ && peer_closed_ ? State::ended : state;
    return connected || family == AF_UNIX ? 0 : -ENOTCONN;
}

long Socket::receive(std::span<char> into, int call_flags) {
    require_flags(call_flags,
                  MSG_DONTWAIT | MSG_PEEK | MSG_WAITALL | MSG_NOSIGNAL | MSG_CMSG_CLOEXEC);
    if (state == State::fresh || state == State::listening) {
        return family == AF_UNIX ? -EINVAL : input_ended_ ? 0 : -ENOTCONN;
    }
    const std::size_t wanted =
        (call_flags & MSG_WAITALL) != 0 ? into.size() : std::min<std::size_t>(into.size(), 1);
    wait_until([this, wanted] { return received_.size() >= wanted || input_ended_; },
               (call_flags & MSG_DONTWAIT) != 0 ? 0 : deadline(SO_RCVTIMEO));
    if (received_.empty()) {
        // After the peer's close, a reset is reported only to a writer.
        return error != 0 && error != EPIPE   ? -std::exchange(error, 0)
               : input_ended_ || into.empty() ? 0
                                              : -EAGAIN;
    }
    return (call_flags & MSG_PEEK) != 0
               ? static_cast<long>(received_.copy(into.data(), into.size()))
               : take_bytes(received_, into);
}

long Socket::send(std::string_view bytes, int call_flags) {
    require_flags(call_flags, MSG_DONTWAIT | MSG_NOSIGNAL | MSG_MORE | MSG_EOR);
    if (!wait_until([this] { return state != State::connecting; },
                    (call_flags & MSG_DONTWAIT) != 0 ? 0 : deadline(SO_SNDTIMEO))) {
        return -EAGAIN;
    }
    if (const int pending = family == AF_INET ? std::exchange(error, 0) : 0;
        pending != 0 && pending != EPIPE) {
        return -pending;
    }
    if (state != State::connected && family == AF_UNIX) {
        return -ENOTCONN;
    }
    if (state != State::connected || output_ended_) {
        return (call_flags & MSG_NOSIGNAL) != 0 ? -EPIPE : broken_pipe();
    }
    if (!bytes.empty()) {
        tell(Signal::data, bytes);
    }
    return std::ssize(bytes);
}

void Socket::tell(Signal signal, std::string_view bytes) {
    if (!connection_.empty()) {
        signal == Signal::data
            ? send_data(peer_, connection_, bytes)
            : send_control(peer_, connection_, signal_types.at(static_cast<std::size_t>(signal)));
        return;
    }
    const auto deliver = [signal, data = std::string(bytes), to = twin_, from = weak_from_this()] {
        if (const auto receiver = to.lock()) {
            static_cast<Socket&>(*receiver).hear(signal, data);
        } else if (const auto sender = from.lock(); sender && signal == Signal::data) {
            static_cast<Socket&>(*sender).hear(Signal::reset, {});
        }
    };
    family == AF_UNIX ? deliver() : static_cast<void>(set_alarm(now() + loopback_delay, deliver));
}

void Socket::hear(Signal signal, std::string_view bytes) {
    if (state == State::ended) {
        return;
    }
    if (signal == Signal::data && input_ended_ && output_ended_) {
        // TCP aborts a connection whose data nobody will read.
        signal = Signal::reset;
        tell(signal);
    }
    ++(signal == Signal::data ? arrivals : changes);
    if (signal == Signal::connected) {
        state = State::connected;
    } else if (signal == Signal::data) {
        received_ += bytes;
    } else if (signal == Signal::close) {
        input_ended_ = peer_closed_ = true;
        state = family == AF_INET && output_ended_ ? State::ended : state;
    } else {
        error = state == State::connecting          ? ECONNREFUSED
                : peer_closed_ && family == AF_INET ? EPIPE
                                                    : ECONNRESET;
        state = family == AF_INET ? State::ended : state;
        input_ended_ = output_ended_ = true;
    }
}

}  // namespace squall::emulator
