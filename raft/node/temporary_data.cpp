#include "raft/node/temporary_data.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <stdexcept>
#include <string_view>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>

namespace squall::raft::node {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view prefix = "raft-node-";
constexpr std::string_view drawn = "XXXXXX";

/// A node makes its lock a moment before it takes it.
constexpr auto settled = std::chrono::seconds(10);

/// Only what a node's storage writes, so that nothing else of that name is ever removed.
bool holds_data_of_a_node_alone(const fs::path& directory) {
    std::error_code error;
    const fs::directory_iterator entries(directory, error);
    return !error &&
           std::all_of(begin(entries), end(entries), [](const fs::directory_entry& entry) {
               const std::string name = entry.path().filename().string();
               std::error_code ignored;
               return entry.symlink_status(ignored).type() == fs::file_type::regular &&
                      (name == "lock" || name.starts_with("wal-") || name.starts_with("snap-") ||
                       name.starts_with("head1-") || name == "disk-id");
           });
}

bool is_candidate(const fs::directory_entry& entry) {
    const std::string name = entry.path().filename().string();

    struct stat status {};

    return name.starts_with(prefix) && name.size() == prefix.size() + drawn.size() &&
           ::lstat(entry.path().c_str(), &status) == 0 && S_ISDIR(status.st_mode) &&
           status.st_uid == ::geteuid() && holds_data_of_a_node_alone(entry.path());
}

void remove_if_abandoned(const fs::path& directory) {
    const fs::path lock = directory / "lock";
    std::error_code error;
    const auto made = fs::last_write_time(lock, error);
    if (error || fs::file_time_type::clock::now() - made < settled) {
        return;
    }
    const int file = ::open(lock.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (file >= 0 && ::flock(file, LOCK_EX | LOCK_NB) == 0) {
        fs::remove_all(directory, error);
    }
    if (file >= 0) {
        ::close(file);
    }
}

}  // namespace

std::string make_temporary_data(const fs::path& parent) {
    std::error_code error;
    for (fs::directory_iterator at(parent, error), end; !error && at != end; at.increment(error)) {
        if (is_candidate(*at)) {
            remove_if_abandoned(at->path());
        }
    }
    std::string name = (parent / fmt::format("{}{}", prefix, drawn)).string();
    if (::mkdtemp(name.data()) == nullptr) {
        throw std::runtime_error(fmt::format(
            "cannot make {}: {}; name a directory with --data", name, std::strerror(errno)));
    }
    return name;
}

}  // namespace squall::raft::node
