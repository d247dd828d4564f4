#include "harness/drivers/process/volume/restore_names.hpp"

#include <algorithm>
#include <array>
#include <climits>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <sys/xattr.h>
#include <unistd.h>

#include "harness/drivers/process/volume/file_io.hpp"

namespace squall::harness::process::volume {
namespace {

void copy_content(int from, int to) {
    constexpr std::uint64_t chunk_bytes = std::uint64_t{1} << 20U;
    const off_t size = status_of(from).st_size;
    checked(::ftruncate(to, size), "ftruncate");
    for (const ByteRange& range : data_ranges(from, {0, static_cast<std::uint64_t>(size)})) {
        for (std::uint64_t at = range.begin; at < range.end; at += chunk_bytes) {
            write_at(to, at, read_at(from, {at, std::min(at + chunk_bytes, range.end)}));
        }
    }
}

/// Skips what this process may not read or set, such as a security label.
void copy_xattrs(const std::string& from, const std::string& to) {
    std::string names(XATTR_LIST_MAX, '\0');
    std::string value(XATTR_SIZE_MAX, '\0');
    const char* const end =
        names.data() + std::max<ssize_t>(0, ::listxattr(from.c_str(), names.data(), names.size()));
    for (const char* name = names.data(); name < end; name += std::strlen(name) + 1) {
        if (const ssize_t size = ::getxattr(from.c_str(), name, value.data(), value.size());
            size >= 0) {
            ::lsetxattr(to.c_str(), name, value.data(), static_cast<std::size_t>(size), 0);
        }
    }
}

/// Creates a copy of the deleted inode at `path`, and makes the inode refer to the copy.
void recreate(Inode& inode, const std::string& path) {
    const struct stat status = status_of(inode.fd());
    if (S_ISDIR(inode.type)) {
        checked(::mkdir(path.c_str(), S_IRWXU), "mkdir");
    } else if (S_ISLNK(inode.type)) {
        std::array<char, PATH_MAX + 1> target{};
        checked(::readlinkat(inode.fd(), "", target.data(), PATH_MAX), "readlink");
        checked(::symlink(target.data(), path.c_str()), "symlink");
    } else {
        checked(::mknod(path.c_str(), inode.type | S_IRWXU, status.st_rdev), "mknod");
    }
    if (S_ISREG(inode.type)) {
        copy_content(inode.fd(), open_for_changes(AT_FDCWD, path).number());
    }
    copy_xattrs(path_through_proc(inode.fd()), path);
    inode.file =
        os::Descriptor(checked(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC), "open"));
    checked(::lchown(path.c_str(), status.st_uid, status.st_gid), "chown");
    // This comes last, because a read-only file takes no attributes.
    if (!S_ISLNK(inode.type)) {
        checked(::chmod(path.c_str(), status.st_mode & ALLPERMS), "chmod");
    }
}

}  // namespace

// All entries to be changed move to a staging directory first. Then the order in which they are put
// back does not matter, because directories are addressed by descriptor.
void restore_names(const std::string& directory,
                   InodeTable& inodes,
                   std::span<const disk::Rebinding> undo) {
    if (undo.empty()) {
        return;
    }
    std::string staging = directory + "/.squall-XXXXXX";
    checked(::mkdtemp(staging.data()) == nullptr ? -1 : 0, "mkdtemp");
    std::map<InodeId, std::string> staged;
    std::size_t count = 0;
    const auto stage = [&](InodeId id) -> const std::string& {
        return staged[id] = staging + "/" + std::to_string(count++);
    };
    for (const auto& [entry, from, to] : undo) {
        if (from != 0) {
            checked(::renameat(inodes.at(entry.directory).fd(),
                               entry.name.c_str(),
                               AT_FDCWD,
                               stage(from).c_str()),
                    "rename");
        }
        for (const InodeId id : {entry.directory, to}) {
            if (id != 0 && !staged.contains(id) && inodes.at(id).unlinked()) {
                recreate(inodes.at(id), stage(id));
            }
        }
    }
    for (const auto& [entry, from, to] : undo) {
        const int parent = inodes.at(entry.directory).fd();
        if (to != 0 && S_ISDIR(inodes.at(to).type)) {
            checked(::renameat(AT_FDCWD, staged.at(to).c_str(), parent, entry.name.c_str()),
                    "rename");
        } else if (to != 0) {
            checked(::linkat(AT_FDCWD,
                             path_through_proc(inodes.at(to).fd()).c_str(),
                             parent,
                             entry.name.c_str(),
                             AT_SYMLINK_FOLLOW),
                    "link");
        }
    }
    std::filesystem::remove_all(staging);
}

}  // namespace squall::harness::process::volume
