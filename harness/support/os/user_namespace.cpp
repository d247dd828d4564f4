#include "harness/support/os/user_namespace.hpp"

#include <array>
#include <cerrno>
#include <climits>
#include <cstdint>
#include <cstring>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <string_view>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/support/os/descriptor.hpp"

namespace squall::harness::os {

namespace {

[[nodiscard]] bool has_rights() {
    __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
    std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> sets{};
    if (::syscall(SYS_capget, &header, sets.data()) != 0) {
        return false;
    }
    constexpr std::uint32_t needed =
        (1U << CAP_SYS_ADMIN) | (1U << CAP_NET_ADMIN) | (1U << CAP_NET_RAW);
    return (sets[0].effective & needed) == needed;
}

/// Whole, or not at all, as these files want it.
[[nodiscard]] bool write_once(const char* path, std::string_view text) {
    const int file = ::open(path, O_WRONLY | O_CLOEXEC);
    const bool written =
        file >= 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
    const int problem = errno;
    ::close(file);
    errno = problem;
    return written;
}

/// User and group keep their numbers, so that files and programs look as they always do.
[[nodiscard]] bool enter_own_users(std::string_view users, std::string_view groups) {
    return ::unshare(CLONE_NEWUSER) == 0 && write_once("/proc/self/setgroups", "deny") &&
           write_once("/proc/self/uid_map", users) && write_once("/proc/self/gid_map", groups);
}

/// A thread that looks into another network can return only to one that its user namespace owns.
[[nodiscard]] bool enter_own_network() {
    const int network = ::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
    const bool owned = ::setns(network, CLONE_NEWNET) == 0;
    ::close(network);
    return owned || ::unshare(CLONE_NEWNET) == 0;
}

[[noreturn]] void fail_without_namespaces() {
    throw MissingCapability(
        fmt::format("cannot make namespaces for the nodes: {}; run Squall as root, or run without "
                    "link faults (--network loopback)",
                    std::strerror(errno)));
}

[[nodiscard]] std::string only(unsigned id) {
    return fmt::format("{0} {0} 1", id);
}

/// Changes the namespaces of the calling process.
[[nodiscard]] std::string try_networks(const std::function<void()>& trial) {
    if (!has_rights() &&
        !(enter_own_users(only(::geteuid()), only(::getegid())) && enter_own_network())) {
        return fmt::format(
            "user namespaces are not allowed here ({}); run Squall as root, or see "
            "the settings kernel.apparmor_restrict_unprivileged_userns and "
            "user.max_user_namespaces of sysctl",
            std::strerror(errno));
    }
    try {
        gain_network_rights();
        trial();
    } catch (const std::exception& failure) {
        return failure.what();
    }
    return {};
}

}  // namespace

std::string obstacle_to_networks(const std::function<void()>& trial) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) {
        throw Failure(fmt::format("pipe: {}", std::strerror(errno)));
    }
    const Descriptor reader(ends[0]);
    const Descriptor writer(ends[1]);
    const pid_t child = ::fork();
    if (child == 0) {
        // The final zero distinguishes success from a child that died.
        const std::string obstacle = try_networks(trial);
        ::_exit(::write(writer.number(), obstacle.c_str(), obstacle.size() + 1) > 0 ? 0 : 1);
    }
    while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
    }
    std::array<char, PIPE_BUF> text{};
    return ::read(reader.number(), text.data(), text.size() - 1) > 0
               ? text.data()
               : "the process that tried to make a network namespace failed";
}

void enter_user_namespace() {
    if (!has_rights() && !enter_own_users(only(::geteuid()), only(::getegid()))) {
        fail_without_namespaces();
    }
}

void gain_network_rights() {
    enter_user_namespace();
    if (!enter_own_network()) {
        fail_without_namespaces();
    }
}

}  // namespace squall::harness::os
