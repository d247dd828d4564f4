#include "harness/drivers/process/volume/inode_table.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <string_view>
#include <utility>

#include "harness/drivers/process/volume/file_io.hpp"

namespace squall::harness::process::volume {

bool Inode::unlinked() const {
    return status_of(fd()).st_nlink == 0;
}

InodeTable::InodeTable(const std::string& directory) {
    os::Descriptor root(
        checked(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC), "open"));
    inodes_.emplace(root_inode, Inode{.file = std::move(root), .type = S_IFDIR});
}

InodeId InodeTable::find(const Entry& entry) {
    const int directory = at(entry.directory).fd();

    struct stat status {};

    const int result = ::fstatat(directory, entry.name.c_str(), &status, AT_SYMLINK_NOFOLLOW);
    if (result < 0 && errno == ENOENT) {
        return 0;
    }
    checked(result, "fstatat");
    // The number of an open file is not reused.
    if (const auto known = by_number_.find(status.st_ino); known != by_number_.end()) {
        // The descriptor of an O_TMPFILE never learns the name that reports should show.
        if (Inode& inode = at(known->second); inode.unnamed) {
            inode.file = open_for_changes(directory, entry.name);
            inode.unnamed = false;
        }
        return known->second;
    }
    os::Descriptor file =
        S_ISREG(status.st_mode)
            ? open_for_changes(directory, entry.name)
            : os::Descriptor(
                  checked(::openat(directory, entry.name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC),
                          "open"));
    return add(std::move(file));
}

InodeId InodeTable::add(os::Descriptor file) {
    const struct stat status = status_of(file.number());
    inodes_.emplace(
        ++latest_,
        Inode{.file = std::move(file),
              .type = status.st_mode & S_IFMT,
              .number = status.st_ino,
              .unnamed = status.st_nlink == 0,
              .unsynced = disk::UnsyncedFile(static_cast<std::uint64_t>(status.st_size))});
    by_number_.emplace(status.st_ino, latest_);
    return latest_;
}

void InodeTable::erase(InodeId id) {
    by_number_.erase(at(id).number);
    inodes_.erase(id);
}

std::string InodeTable::path_of(InodeId id) const {
    constexpr std::string_view deleted = " (deleted)";
    const auto absolute = [this](InodeId each) {
        std::error_code too_long;
        return std::filesystem::read_symlink(path_through_proc(inodes_.at(each).fd()), too_long)
            .string();
    };
    std::string path = absolute(id);
    if (path.ends_with(deleted)) {
        path.resize(path.size() - deleted.size());
    }
    return path.substr(std::min(path.size(), absolute(root_inode).size() + 1));
}

std::string InodeTable::path_of(const Entry& entry) const {
    return entry.directory == root_inode ? entry.name : path_of(entry.directory) + "/" + entry.name;
}

}  // namespace squall::harness::process::volume
