#include "raft/api/member_directory.hpp"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <stdexcept>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>

#include "raft/storage/posix_disk.hpp"

namespace squall::raft::api {

namespace {

constexpr const char* unfinished_marker = "start-unfinished";
constexpr const char* removed_marker = "member-removed";

[[nodiscard]] bool is_log_file(const std::string& name) {
    return name.starts_with("wal-") || name.starts_with("snap-") || name.starts_with("head1-");
}

void open_and_sync(const std::filesystem::path& path, int flags) {
    const int fd = ::open(path.c_str(), flags | O_CLOEXEC, 0644);
    const int error = fd >= 0 && ::fsync(fd) == 0 ? 0 : errno;
    if (fd >= 0) {
        ::close(fd);
    }
    if (error != 0) {
        throw std::system_error(error, std::generic_category(), path.string());
    }
}

}  // namespace

DirectoryHolds inspect_directory(const std::string& directory) {
    const std::filesystem::path path = directory;
    if (directory.empty() || !exists(path) || exists(path / unfinished_marker)) {
        return DirectoryHolds::nothing;
    }
    for (const auto& entry : std::filesystem::directory_iterator(path)) {
        if (is_log_file(entry.path().filename())) {
            return exists(path / removed_marker) ? DirectoryHolds::former_member
                                                 : DirectoryHolds::member;
        }
    }
    return DirectoryHolds::nothing;
}

void mark_directory(const std::string& directory, DirectoryHolds holds) {
    if (directory.empty()) {
        return;
    }
    const std::filesystem::path path = directory;
    const bool unfinished = holds == DirectoryHolds::nothing;
    const bool removed = holds == DirectoryHolds::former_member;
    if (unfinished || removed) {
        open_and_sync(path / (removed ? removed_marker : unfinished_marker), O_WRONLY | O_CREAT);
    }
    if (!removed) {
        std::filesystem::remove(path / removed_marker);
    }
    if (!unfinished) {
        std::filesystem::remove(path / unfinished_marker);
    }
    open_and_sync(path, O_RDONLY | O_DIRECTORY);
}

void clear_directory(const std::string& directory, bool for_start) {
    std::filesystem::create_directories(directory);
    storage::PosixDisk locked(directory);
    if (inspect_directory(directory) == DirectoryHolds::member) {
        throw_holds_member(directory);
    }
    mark_directory(directory, DirectoryHolds::nothing);
    for (const std::string& name : locked.list()) {
        // The cluster has to see the new log as another disk.
        if (is_log_file(name) || name == "disk-id") {
            locked.remove(name);
        }
    }
    locked.sync_directory();
    if (!for_start) {
        locked.remove(unfinished_marker);
    }
}

void throw_holds_member(const std::string& directory) {
    throw std::runtime_error(fmt::format(
        "'{}' holds a member already; resume it, or name an empty directory", directory));
}

}  // namespace squall::raft::api
