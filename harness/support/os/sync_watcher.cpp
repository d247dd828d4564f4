#include "harness/support/os/sync_watcher.hpp"

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <linux/audit.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::os {
namespace {

#if defined(__x86_64__)
constexpr std::uint32_t native_architecture = AUDIT_ARCH_X86_64;
#elif defined(__aarch64__)
constexpr std::uint32_t native_architecture = AUDIT_ARCH_AARCH64;
#else
constexpr std::uint32_t native_architecture = 0;  // Not checked.
#endif

std::vector<sock_filter> filter_for(const std::vector<long>& calls, std::uint32_t exempt) {
    const auto load = [](std::size_t offset) {
        return sock_filter{BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
    };
    const auto skip_if = [](std::uint32_t value, std::size_t count) {
        return sock_filter{BPF_JMP | BPF_JEQ | BPF_K, static_cast<std::uint8_t>(count), 0, value};
    };
    constexpr sock_filter allow{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW};
    constexpr sock_filter report{BPF_RET | BPF_K, 0, 0, SECCOMP_RET_USER_NOTIF};
    std::vector<sock_filter> filter;
    if (native_architecture != 0) {
        filter = {load(offsetof(seccomp_data, arch)), skip_if(native_architecture, 1), allow};
    }
    filter.push_back(load(offsetof(seccomp_data, nr)));
    for (std::size_t i = 0; i < calls.size(); ++i) {
        filter.push_back(skip_if(static_cast<std::uint32_t>(calls[i]), calls.size() - i));
    }
    filter.push_back(allow);
    if (exempt != 0) {
        filter.push_back(load(offsetof(seccomp_data, args) + 5 * sizeof(std::uint64_t)));
        filter.push_back(skip_if(exempt, 1));
    }
    filter.push_back(report);
    filter.push_back(allow);
    return filter;
}

/// A one-byte message with room for one descriptor.
struct DescriptorMessage {
    char byte = 0;
    iovec part{&byte, 1};
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
    msghdr header{.msg_iov = &part,
                  .msg_iovlen = 1,
                  .msg_control = control.data(),
                  .msg_controllen = control.size()};
};

}  // namespace

SyncWatcher::SyncWatcher(const std::vector<long>& calls,
                         std::uint32_t exempt,
                         std::function<void()> on_call)
    : filter_(filter_for(calls, exempt)), on_call_(std::move(on_call)) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        throw Failure(fmt::format("socketpair: {}", std::strerror(errno)));
    }
    sender_ = Descriptor(ends[0]);
    receiver_ = Descriptor(ends[1]);
    thread_ = std::jthread([this] { watch(); });
}

SyncWatcher::~SyncWatcher() {
    ::shutdown(sender_.number(), SHUT_WR);
}

void SyncWatcher::attach() const {
    const sock_fprog program{static_cast<unsigned short>(filter_.size()),
                             const_cast<sock_filter*>(filter_.data())};
    const auto install = [&program] {
        constexpr unsigned flags =
            SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
        // Since Linux 5.19. Otherwise a signal makes the call fail with EINTR while it is reported.
        constexpr unsigned wait_killable = 1U << 5U;
        const long result =
            ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | wait_killable, &program);
        return static_cast<int>(
            result < 0 && errno == EINVAL
                ? ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program)
                : result);
    };
    int listener = install();
    if (listener < 0 && errno == EACCES && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0) {
        listener = install();
    }
    DescriptorMessage message;
    if (listener >= 0) {
        cmsghdr* rights = CMSG_FIRSTHDR(&message.header);
        rights->cmsg_len = CMSG_LEN(sizeof(int));
        rights->cmsg_level = SOL_SOCKET;
        rights->cmsg_type = SCM_RIGHTS;
        std::memcpy(CMSG_DATA(rights), &listener, sizeof(listener));
    } else {
        message.header.msg_controllen = 0;
    }
    ::sendmsg(sender_.number(), &message.header, MSG_NOSIGNAL);
}

/// Returns false when the watcher is being destroyed.
bool SyncWatcher::accept(std::vector<Descriptor>& listeners) {
    DescriptorMessage message;
    if (::recvmsg(receiver_.number(), &message.header, MSG_CMSG_CLOEXEC) == 0) {
        return false;
    }
    if (const cmsghdr* rights = CMSG_FIRSTHDR(&message.header);
        rights != nullptr && rights->cmsg_type == SCM_RIGHTS) {
        int listener = -1;
        std::memcpy(&listener, CMSG_DATA(rights), sizeof(listener));
        listeners.emplace_back(listener);
    } else {
        blind_ = true;
    }
    return true;
}

void SyncWatcher::watch() {
    std::vector<Descriptor> listeners;
    for (;;) {
        std::vector<pollfd> sources;
        sources.reserve(listeners.size() + 1);
        for (const Descriptor& listener : listeners) {
            sources.push_back({listener.number(), POLLIN, 0});
        }
        sources.push_back({receiver_.number(), POLLIN, 0});
        ::poll(sources.data(), sources.size(), -1);
        for (std::size_t i = listeners.size(); i-- > 0;) {
            if ((sources[i].revents & POLLIN) != 0) {
                // A call that a signal has withdrawn counts too, because sync cannot report EINTR.
                seccomp_notif call{};
                ::ioctl(sources[i].fd, SECCOMP_IOCTL_NOTIF_RECV, &call);
                on_call_();
                seccomp_notif_resp response{.id = call.id,
                                            .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
                ::ioctl(sources[i].fd, SECCOMP_IOCTL_NOTIF_SEND, &response);
            } else if ((sources[i].revents & POLLHUP) != 0) {
                listeners.erase(listeners.begin() + static_cast<std::ptrdiff_t>(i));
            }
        }
        if (sources.back().revents != 0 && !accept(listeners)) {
            return;
        }
    }
}

}  // namespace squall::harness::os
