#include "harness/support/os/stale_mounts.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <string>
#include <sys/mount.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <mntent.h>
#include <spawn.h>

namespace squall::harness::os {
namespace {

/// The process id is tested first, because a live server that is stopped would block statfs. The id
/// alone proves nothing if the mount was made in another PID namespace.
bool is_stale(const mntent& entry) {
    const std::string_view source = entry.mnt_fsname;
    if (std::string_view(entry.mnt_type) != "fuse.squall" ||
        !source.starts_with(mount_source_prefix)) {
        return false;
    }
    const pid_t server = std::atoi(entry.mnt_fsname + mount_source_prefix.size());

    struct statfs status {};

    return server > 0 && ::kill(server, 0) != 0 && errno == ESRCH &&
           ::statfs(entry.mnt_dir, &status) != 0 && (errno == ENOTCONN || errno == ECONNABORTED);
}

void unmount_lazily(std::string directory) {
    if (::umount2(directory.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0) {
        return;
    }
    std::string program = "fusermount3";
    std::string flags = "-quz";
    const std::array<char*, 4> words{program.data(), flags.data(), directory.data(), nullptr};
    if (pid_t child = 0;
        ::posix_spawnp(&child, words[0], nullptr, nullptr, words.data(), environ) == 0) {
        ::waitpid(child, nullptr, 0);
    }
}

}  // namespace

void remove_stale_mounts() {
    FILE* table = ::setmntent("/proc/self/mounts", "re");
    if (table == nullptr) {
        return;
    }
    std::vector<std::string> stale;
    while (const mntent* entry = ::getmntent(table)) {
        if (is_stale(*entry)) {
            stale.emplace_back(entry->mnt_dir);
        }
    }
    ::endmntent(table);
    for (const std::string& directory : stale) {
        unmount_lazily(directory);
    }
}

}  // namespace squall::harness::os
