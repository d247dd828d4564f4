#include "harness/os/user_namespace.hpp"

#include <array>
#include <cerrno>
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

#include "harness/failure.hpp"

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

/// Whole, or not at all, as these files want it. No allocation: it is also used after a fork.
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
    throw Failure(
        fmt::format("cannot make namespaces for the nodes: {}; run Squall as root, or run without "
                    "link faults (--network loopback)",
                    std::strerror(errno)));
}

[[nodiscard]] std::string only(unsigned id) {
    return fmt::format("{0} {0} 1", id);
}

}  // namespace

std::string obstacle_to_networks() {
    if (has_rights()) {
        return {};
    }
    const std::string users = only(::geteuid());
    const std::string groups = only(::getegid());
    const pid_t child = ::fork();
    if (child == 0) {
        ::_exit(enter_own_users(users, groups) && enter_own_network() ? 0 : errno);
    }
    int status = 0;
    if (child < 0 || ::waitpid(child, &status, 0) != child || !WIFEXITED(status)) {
        return "a process that tried it did not end";
    }
    return WEXITSTATUS(status) == 0
               ? ""
               : fmt::format(
                     "user namespaces are not allowed here ({}); run Squall as root, or see "
                     "the settings kernel.apparmor_restrict_unprivileged_userns and "
                     "user.max_user_namespaces of sysctl",
                     std::strerror(WEXITSTATUS(status)));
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
