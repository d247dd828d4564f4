// The calls on sockets: addresses, options and buffers. The machine has IPv4 and Unix sockets, and
// no name service.
#include <algorithm>
#include <cstring>
#include <netinet/tcp.h>
#include <sys/un.h>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/sockets.hpp"

namespace squall::emulator {

namespace {

/// Resolvers and syslog connect one to see whether there is a route or a daemon. There is none.
class Datagrams final : public Description {
  public:
    Datagrams() : Description(O_RDWR) {}
};

struct Option {
    int level;
    int name;
    int initial;
};

/// These are kept for getsockopt. Only the timeouts (TCP_USER_TIMEOUT too), SO_LINGER and the reuse
/// of addresses have an effect, since the protocol has no buffers, delays or probes to tune.
constexpr int buffer_bytes = 212'992;
constexpr auto known_options = std::to_array<Option>({
    {SOL_SOCKET, SO_REUSEADDR, 0},
    {SOL_SOCKET, SO_REUSEPORT, 0},
    {SOL_SOCKET, SO_KEEPALIVE, 0},
    {SOL_SOCKET, SO_LINGER, 0},
    {SOL_SOCKET, SO_RCVTIMEO, 0},
    {SOL_SOCKET, SO_SNDTIMEO, 0},
    {SOL_SOCKET, SO_RCVBUF, buffer_bytes},
    {SOL_SOCKET, SO_SNDBUF, buffer_bytes},
    {SOL_SOCKET, SO_PRIORITY, 0},
    {SOL_SOCKET, SO_RCVLOWAT, 1},
    {SOL_SOCKET, SO_TYPE, SOCK_STREAM},
    {SOL_SOCKET, SO_PROTOCOL, 0},
    {IPPROTO_IP, IP_TOS, 0},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 0},
    {IPPROTO_TCP, TCP_NODELAY, 0},
    {IPPROTO_TCP, TCP_CORK, 0},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75},
    {IPPROTO_TCP, TCP_KEEPCNT, 9},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, 0},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT, 0},
    {IPPROTO_TCP, TCP_SYNCNT, 6},
    {IPPROTO_TCP, TCP_FASTOPEN, 0},
});

const Option& require_option(int level, int name) {
    const auto* found = std::ranges::find_if(known_options, [&](const Option& option) {
        return option.level == level && option.name == name;
    });
    if (found == known_options.end()) {
        unsupported("with the option " + std::to_string(name) + " of level " +
                    std::to_string(level));
    }
    return *found;
}

long with_socket(int descriptor, const auto& use) {
    if (dynamic_cast<Datagrams*>(description_of(descriptor).get()) != nullptr) {
        unsupported("on a datagram socket");
    }
    return with<Socket>(descriptor, use, -ENOTSOCK);
}

long with_address(int descriptor, const sockaddr* raw, socklen_t size, const auto& use) {
    return with_socket(descriptor, [&](Socket& socket) -> long {
        if (socket.family == AF_INET ? size < sizeof(sockaddr_in)
                                     : size < sizeof(sa_family_t) || size > sizeof(sockaddr_un)) {
            return -EINVAL;
        }
        if (raw->sa_family != socket.family) {
            return -EAFNOSUPPORT;
        }
        if (socket.family == AF_INET) {
            const auto* address = word_cast<const sockaddr_in*>(raw);
            return use(socket, Address{ntohl(address->sin_addr.s_addr), ntohs(address->sin_port)});
        }
        std::string path(word_cast<const sockaddr_un*>(raw)->sun_path, size - sizeof(sa_family_t));
        path.resize(path.starts_with('\0') ? path.size() : std::strlen(path.c_str()));
        return use(socket, Address{.path = std::move(path)});
    });
}

long copy_out(std::string_view bytes, void* into, socklen_t* size) {
    if (into != nullptr && size != nullptr) {
        bytes.copy(static_cast<char*>(into), *size);
        *size = static_cast<socklen_t>(bytes.size());
    }
    return 0;
}

template <typename Value>
std::string bytes_of(const Value& value) {
    return {word_cast<const char*>(&value), sizeof(value)};
}

long copy_address(int family, const Address& address, void* into, socklen_t* size) {
    return copy_out(
        family == AF_INET
            ? bytes_of(sockaddr_in{AF_INET, htons(address.port), {htonl(address.host)}, {}})
            : bytes_of(sa_family_t{AF_UNIX}) + address.path,
        into,
        size);
}

long make_socket(int family, int type) {
    const int kind = type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (family != AF_INET && family != AF_UNIX) {
        return -EAFNOSUPPORT;
    }
    if (kind != SOCK_STREAM && kind != SOCK_DGRAM) {
        unsupported("for the type " + std::to_string(kind));
    }
    return kind == SOCK_DGRAM ? install(std::make_shared<Datagrams>(), type)
                              : install(std::make_shared<Socket>(family, type), type);
}

long make_pair(int family, int type, int /*protocol*/, int* descriptors) {
    if (family != AF_UNIX || (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM) {
        unsupported("for other sockets than Unix streams");
    }
    const auto first = std::make_shared<Socket>(family, type);
    const auto other = std::make_shared<Socket>(family, type);
    first->pair_with(*other);
    descriptors[0] = static_cast<int>(install(first, type));
    descriptors[1] = static_cast<int>(install(other, type));
    return std::min(descriptors[1], 0);
}

long connect_socket(int descriptor, const sockaddr* raw, socklen_t size) {
    if (dynamic_cast<Datagrams*>(description_of(descriptor).get()) != nullptr) {
        return raw->sa_family == AF_UNIX ? -ENOENT : -ENETUNREACH;
    }
    return with_address(descriptor, raw, size, std::mem_fn(&Socket::connect));
}

long accept_socket(int descriptor, sockaddr* address, socklen_t* size, int flags) {
    return with_socket(descriptor, [&](Socket& listener) -> long {
        const std::shared_ptr<Socket> accepted = listener.accept();
        if (accepted == nullptr) {
            return listener.state == Socket::State::listening ? -EAGAIN : -EINVAL;
        }
        accepted->flags |= flags & SOCK_NONBLOCK;
        copy_address(accepted->family, accepted->remote, address, size);
        return install(accepted, flags);
    });
}

long get_option(int descriptor, int level, int name, void* into, socklen_t* size) {
    return with_socket(descriptor, [&](Socket& socket) {
        std::string value;
        if (level == SOL_SOCKET && name == SO_ERROR) {
            value = bytes_of(std::exchange(socket.error, 0));
        } else if (level == SOL_SOCKET && (name == SO_DOMAIN || name == SO_ACCEPTCONN)) {
            const int listens = socket.state == Socket::State::listening ? 1 : 0;
            value = bytes_of(name == SO_DOMAIN ? socket.family : listens);
        } else if (const auto found = socket.options.find({level, name});
                   found != socket.options.end()) {
            value = found->second;
        } else {
            value = bytes_of(require_option(level, name).initial);
            const bool structure =
                level == SOL_SOCKET &&
                (name == SO_LINGER || name == SO_RCVTIMEO || name == SO_SNDTIMEO);
            value.resize(structure ? *size : value.size());
        }
        return copy_out(value.substr(0, *size), into, size);
    });
}

long set_option(int descriptor, int level, int name, const char* value, socklen_t size) {
    if (dynamic_cast<Datagrams*>(description_of(descriptor).get()) != nullptr) {
        return 0;
    }
    return with_socket(descriptor, [&](Socket& socket) {
        // Older kernels lack it, so gRPC continues without.
        if (level == IPPROTO_TCP && name == TCP_INQ) {
            return long{-ENOPROTOOPT};
        }
        if (level == SOL_SOCKET && name == SO_RCVLOWAT && size >= sizeof(int) &&
            *word_cast<const int*>(value) > 1) {
            unsupported("with SO_RCVLOWAT above 1");
        }
        require_option(level, name);
        socket.options[{level, name}].assign(value, size);
        if (level == IPPROTO_TCP && name == TCP_USER_TIMEOUT) {
            socket.announce_patience();
        }
        return 0L;
    });
}

void add_transfer_calls() {
    on(SYS_sendto, [](int descriptor, const char* bytes, std::size_t size, int flags) {
        return with_socket(descriptor, [&](Socket& socket) {
            return socket.send({bytes, size}, flags);
        });
    });
    on(SYS_recvfrom,
       [](int descriptor,
          char* into,
          std::size_t size,
          int flags,
          void* from,
          socklen_t* from_size) {
           copy_out({}, from, from_size);
           return with_socket(descriptor, [&](Socket& socket) {
               return socket.receive({into, size}, flags);
           });
       });
    on(SYS_sendmsg, [](int descriptor, const msghdr* message, int flags) {
        if (message->msg_controllen != 0) {
            unsupported("with ancillary data");
        }
        return with_socket(descriptor, [&](Socket& socket) {
            return socket.send(gather({message->msg_iov, message->msg_iovlen}), flags);
        });
    });
    on(SYS_recvmsg, [](int descriptor, msghdr* message, int flags) {
        message->msg_controllen = message->msg_namelen = 0;
        message->msg_flags = 0;
        return with_socket(descriptor, [&](Socket& socket) {
            return scatter({message->msg_iov, message->msg_iovlen},
                           [&](std::span<char> into) { return socket.receive(into, flags); });
        });
    });
}

}  // namespace

void add_socket_calls() {
    add_transfer_calls();
    on(SYS_socket, make_socket);
    on(SYS_socketpair, make_pair);
    on(SYS_connect, connect_socket);
    on(SYS_accept4, accept_socket);
    on(SYS_getsockopt, get_option);
    on(SYS_setsockopt, set_option);
    on(SYS_accept, [](int descriptor, sockaddr* address, socklen_t* size) {
        return accept_socket(descriptor, address, size, 0);
    });
    on(SYS_bind, [](int descriptor, const sockaddr* raw, socklen_t size) {
        return with_address(descriptor, raw, size, std::mem_fn(&Socket::bind));
    });
    on(SYS_listen,
       [](int descriptor) { return with_socket(descriptor, std::mem_fn(&Socket::listen)); });
    on(SYS_shutdown, [](int descriptor, int how) {
        return with_socket(descriptor, [how](Socket& socket) { return socket.shutdown(how); });
    });
    on(SYS_getsockname, [](int descriptor, void* into, socklen_t* size) {
        return with_socket(descriptor, [&](Socket& socket) {
            return copy_address(socket.family, socket.local, into, size);
        });
    });
    on(SYS_getpeername, [](int descriptor, void* into, socklen_t* size) {
        return with_socket(descriptor, [&](Socket& socket) {
            return socket.state == Socket::State::connected
                       ? copy_address(socket.family, socket.remote, into, size)
                       : -ENOTCONN;
        });
    });
}

}  // namespace squall::emulator
