#include "harness/drivers/process/disk_server/fuse_operations.hpp"

#include <algorithm>
#include <array>
#include <climits>
#include <cstdio>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <functional>
#include <linux/fs.h>
#include <string>
#include <string_view>
#include <sys/ioctl.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>
#include <system_error>
#include <unistd.h>

#include "harness/drivers/process/disk_server/disk_server.hpp"

namespace squall::harness::process::disk_server {
namespace {

using volume::checked;

/// Seconds for which the kernel may cache names and attributes.
constexpr double cache_time = 1;

DiskServer& server_of(fuse_req_t request) {
    return *static_cast<DiskServer*>(fuse_req_userdata(request));
}

volume::Volume& files_of(fuse_req_t request) {
    return server_of(request).files();
}

int fd_of(fuse_req_t request, fuse_ino_t inode) {
    return files_of(request).inode(inode).fd();
}

/// Turns the error of a failed operation into its response. No program expects the server's own
/// lack of descriptors, so that ends the server, and the run is void.
template <auto Operation, typename... Arguments>
void guarded(fuse_req_t request, Arguments... arguments) {
    try {
        Operation(request, arguments...);
    } catch (const std::system_error& error) {
        if (error.code().value() == EMFILE) {
            std::fputs(
                "the data directory has more files than this process may open; raise ulimit -Hn\n",
                stderr);
            ::_exit(1);
        }
        fuse_reply_err(request, error.code().value());
    }
}

fuse_entry_param entry_of(fuse_req_t request, fuse_ino_t inode) {
    return {.ino = inode,
            .generation = 0,
            .attr = volume::status_of(fd_of(request, inode)),
            .attr_timeout = cache_time,
            .entry_timeout = cache_time};
}

void on_init(void* /*context*/, fuse_conn_info* connection) {
    // A truncation then arrives as a request of its own, an O_DSYNC write is always followed by its
    // fsync, and a write does not evict the file's cached pages.
    connection->want &= ~static_cast<unsigned>(FUSE_CAP_ATOMIC_O_TRUNC | FUSE_CAP_ASYNC_DIO |
                                               FUSE_CAP_AUTO_INVAL_DATA | FUSE_CAP_HANDLE_KILLPRIV |
                                               FUSE_CAP_SPLICE_READ);
}

void on_lookup(fuse_req_t request, fuse_ino_t parent, const char* name) {
    if (const fuse_ino_t inode = files_of(request).look_up({parent, name})) {
        const fuse_entry_param entry = entry_of(request, inode);
        fuse_reply_entry(request, &entry);
    } else {
        fuse_reply_err(request, ENOENT);
    }
}

void on_forget(fuse_req_t request, fuse_ino_t inode, std::uint64_t lookups) {
    files_of(request).forget(inode, lookups);
    fuse_reply_none(request);
}

void on_getattr(fuse_req_t request, fuse_ino_t inode, fuse_file_info* /*info*/) {
    const struct stat status = volume::status_of(fd_of(request, inode));
    fuse_reply_attr(request, &status, cache_time);
}

void on_setattr(
    fuse_req_t request, fuse_ino_t inode, struct stat* wanted, int fields, fuse_file_info* info) {
    const int file = fd_of(request, inode);
    const auto has = [fields](int field) { return (fields & field) != 0; };
    if (has(FUSE_SET_ATTR_SIZE)) {
        server_of(request).admit_change(false);
        files_of(request).resize(inode, static_cast<std::uint64_t>(wanted->st_size));
    }
    if (has(FUSE_SET_ATTR_UID | FUSE_SET_ATTR_GID)) {
        checked(::fchownat(file,
                           "",
                           has(FUSE_SET_ATTR_UID) ? wanted->st_uid : ~uid_t{},
                           has(FUSE_SET_ATTR_GID) ? wanted->st_gid : ~gid_t{},
                           AT_EMPTY_PATH),
                "chown");
    }
    if (has(FUSE_SET_ATTR_MODE)) {
        checked(::chmod(volume::path_through_proc(file).c_str(), wanted->st_mode & ALLPERMS),
                "chmod");
    }
    if (has(FUSE_SET_ATTR_ATIME | FUSE_SET_ATTR_MTIME)) {
        const auto time = [&](int given, int now, timespec value) {
            return has(now) ? timespec{0, UTIME_NOW} : has(given) ? value : timespec{0, UTIME_OMIT};
        };
        const std::array times{time(FUSE_SET_ATTR_ATIME, FUSE_SET_ATTR_ATIME_NOW, wanted->st_atim),
                               time(FUSE_SET_ATTR_MTIME, FUSE_SET_ATTR_MTIME_NOW, wanted->st_mtim)};
        checked(::utimensat(file, "", times.data(), AT_EMPTY_PATH), "utimensat");
    }
    files_of(request).touch(inode);
    on_getattr(request, inode, info);
}

void on_readlink(fuse_req_t request, fuse_ino_t inode) {
    std::array<char, PATH_MAX + 1> target{};
    checked(::readlinkat(fd_of(request, inode), "", target.data(), PATH_MAX), "readlink");
    fuse_reply_readlink(request, target.data());
}

/// A new inode belongs to the caller, who may have dropped privileges.
fuse_entry_param entry_of_new(fuse_req_t request, fuse_ino_t inode) {
    if (const fuse_ctx* caller = fuse_req_ctx(request); caller->uid != ::geteuid()) {
        checked(::fchownat(fd_of(request, inode), "", caller->uid, caller->gid, AT_EMPTY_PATH),
                "chown");
    }
    return entry_of(request, inode);
}

fuse_entry_param make(fuse_req_t request,
                      const volume::Entry& entry,
                      const std::function<int(int, const char*)>& call) {
    server_of(request).admit_change(true);
    return entry_of_new(request, files_of(request).create(entry, call));
}

void on_mknod(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode, dev_t device) {
    const auto entry = make(request, {parent, name}, [=](int in, const char* as) {
        return ::mknodat(in, as, mode, device);
    });
    fuse_reply_entry(request, &entry);
}

void on_mkdir(fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode) {
    const auto entry = make(
        request, {parent, name}, [=](int in, const char* as) { return ::mkdirat(in, as, mode); });
    fuse_reply_entry(request, &entry);
}

void on_symlink(fuse_req_t request, const char* target, fuse_ino_t parent, const char* name) {
    const auto entry = make(request, {parent, name}, [=](int in, const char* as) {
        return ::symlinkat(target, in, as);
    });
    fuse_reply_entry(request, &entry);
}

/// The name "/" stands for O_TMPFILE; see FuseMount::serve.
void on_create(
    fuse_req_t request, fuse_ino_t parent, const char* name, mode_t mode, fuse_file_info* info) {
    server_of(request).admit_change(true);
    const auto named = [=](int in, const char* as) { return ::mknodat(in, as, mode, 0); };
    const fuse_ino_t inode = std::string_view(name) == "/"
                                 ? files_of(request).create_unnamed(parent, mode)
                                 : files_of(request).create({parent, name}, named);
    const fuse_entry_param entry = entry_of_new(request, inode);
    info->keep_cache = 1;
    info->fh = server_of(request).next_handle();
    fuse_reply_create(request, &entry, info);
}

void on_link(fuse_req_t request, fuse_ino_t inode, fuse_ino_t parent, const char* name) {
    server_of(request).admit_change(true);
    const std::string source = volume::path_through_proc(fd_of(request, inode));
    files_of(request).create({parent, name}, [&source](int in, const char* as) {
        return ::linkat(AT_FDCWD, source.c_str(), in, as, AT_SYMLINK_FOLLOW);
    });
    const fuse_entry_param entry = entry_of(request, inode);
    fuse_reply_entry(request, &entry);
}

template <bool Directory>
void on_remove(fuse_req_t request, fuse_ino_t parent, const char* name) {
    server_of(request).admit_change(false);
    files_of(request).remove({parent, name}, Directory);
    fuse_reply_err(request, 0);
}

void on_rename(fuse_req_t request,
               fuse_ino_t parent,
               const char* name,
               fuse_ino_t new_parent,
               const char* new_name,
               unsigned flags) {
    server_of(request).admit_change(false);
    files_of(request).rename({parent, name}, {new_parent, new_name}, flags);
    fuse_reply_err(request, 0);
}

/// All handles of a file share the inode's descriptor. The kernel checks the access mode, and
/// computes the offset for O_APPEND.
void on_open(fuse_req_t request, fuse_ino_t /*inode*/, fuse_file_info* info) {
    info->keep_cache = 1;
    info->fh = server_of(request).next_handle();
    fuse_reply_open(request, info);
}

void on_read(fuse_req_t request,
             fuse_ino_t inode,
             std::size_t size,
             off_t offset,
             fuse_file_info* /*info*/) {
    const auto begin = static_cast<std::uint64_t>(offset);
    const std::string bytes = volume::read_at(fd_of(request, inode), {begin, begin + size});
    fuse_reply_buf(request, bytes.data(), bytes.size());
}

void on_write(fuse_req_t request,
              fuse_ino_t inode,
              const char* bytes,
              std::size_t size,
              off_t offset,
              fuse_file_info* info) {
    server_of(request).write(
        request, inode, static_cast<std::uint64_t>(offset), {bytes, size}, *info);
    fuse_reply_write(request, size);
}

template <bool Directory>
void on_fsync(fuse_req_t request, fuse_ino_t inode, int data_only, fuse_file_info* info) {
    server_of(request).sync(request, inode, Directory ? 0 : info->fh, data_only != 0);
}

void on_fallocate(fuse_req_t request,
                  fuse_ino_t inode,
                  int mode,
                  off_t offset,
                  off_t length,
                  fuse_file_info* /*info*/) {
    const volume::ByteRange range{static_cast<std::uint64_t>(offset),
                                  static_cast<std::uint64_t>(offset + length)};
    server_of(request).admit_change((mode & FALLOC_FL_PUNCH_HOLE) == 0 &&
                                    files_of(request).inode(inode).needs_room(range.end));
    files_of(request).allocate(inode, mode, range);
    fuse_reply_err(request, 0);
}

void on_lseek(
    fuse_req_t request, fuse_ino_t inode, off_t offset, int whence, fuse_file_info* /*info*/) {
    fuse_reply_lseek(request, checked(::lseek(fd_of(request, inode), offset, whence), "lseek"));
}

void on_statfs(fuse_req_t request, fuse_ino_t inode) {
    struct statvfs status {};

    checked(::fstatvfs(fd_of(request, inode), &status), "statfs");
    fuse_reply_statfs(request, &status);
}

/// For calls that refuse an O_PATH descriptor.
std::string proc_path_of(fuse_req_t request, fuse_ino_t inode) {
    return volume::path_through_proc(fd_of(request, inode));
}

/// A request without a buffer asks for the length.
void reply_with_xattr(fuse_req_t request, const std::string& buffer, ssize_t length) {
    if (length < 0) {
        fuse_reply_err(request, errno);
    } else if (buffer.empty()) {
        fuse_reply_xattr(request, static_cast<std::size_t>(length));
    } else {
        fuse_reply_buf(request, buffer.data(), static_cast<std::size_t>(length));
    }
}

/// The kernel asks for security.capability before every write, so a regular file needs neither a
/// path lookup nor an exception here.
void on_getxattr(fuse_req_t request, fuse_ino_t inode, const char* name, std::size_t size) {
    std::string value(size, '\0');
    reply_with_xattr(
        request,
        value,
        S_ISREG(files_of(request).inode(inode).type)
            ? ::fgetxattr(fd_of(request, inode), name, value.data(), size)
            : ::getxattr(proc_path_of(request, inode).c_str(), name, value.data(), size));
}

void on_listxattr(fuse_req_t request, fuse_ino_t inode, std::size_t size) {
    std::string names(size, '\0');
    reply_with_xattr(
        request, names, ::listxattr(proc_path_of(request, inode).c_str(), names.data(), size));
}

void on_setxattr(fuse_req_t request,
                 fuse_ino_t inode,
                 const char* name,
                 const char* value,
                 std::size_t size,
                 int flags) {
    checked(::setxattr(proc_path_of(request, inode).c_str(), name, value, size, flags), "setxattr");
    files_of(request).touch(inode);
    fuse_reply_err(request, 0);
}

void on_removexattr(fuse_req_t request, fuse_ino_t inode, const char* name) {
    checked(::removexattr(proc_path_of(request, inode).c_str(), name), "removexattr");
    files_of(request).touch(inode);
    fuse_reply_err(request, 0);
}

/// Serves the inode flags of lsattr and chattr, except those that would block a rollback or promise
/// a durability that the model does not know.
void on_ioctl(fuse_req_t request,
              fuse_ino_t inode,
              unsigned command,
              const void* input,
              std::size_t input_size,
              std::size_t output_size) {
    constexpr unsigned refused = FS_IMMUTABLE_FL | FS_APPEND_FL | FS_SYNC_FL | FS_DIRSYNC_FL;
    std::array<unsigned, sizeof(fsxattr) / sizeof(unsigned)> words{};
    if (command == FS_IOC_SETFLAGS && input_size >= sizeof(unsigned)) {
        std::memcpy(words.data(), input, sizeof(unsigned));
    } else if (command != FS_IOC_GETFLAGS && command != FS_IOC_FSGETXATTR) {
        fuse_reply_err(request, ENOTTY);
        return;
    }
    if ((words[0] & refused) != 0) {
        volume::throw_error(EOPNOTSUPP, "ioctl");
    }
    const os::Descriptor file(
        checked(::open(proc_path_of(request, inode).c_str(), O_RDONLY | O_CLOEXEC), "open"));
    checked(::ioctl(file.number(), command, words.data()), "ioctl");
    fuse_reply_ioctl(request, 0, words.data(), std::min(output_size, sizeof(words)));
}

/// Drops the arguments that only unrestricted ioctls need.
constexpr auto guarded_ioctl = [](fuse_req_t request,
                                  fuse_ino_t inode,
                                  unsigned command,
                                  void* /*address*/,
                                  fuse_file_info* /*info*/,
                                  unsigned /*flags*/,
                                  const void* input,
                                  std::size_t input_size,
                                  std::size_t output_size) {
    guarded<on_ioctl>(request, inode, command, input, input_size, output_size);
};

void on_opendir(fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
    const std::string path = volume::path_through_proc(fd_of(request, inode));
    const int directory = checked(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC), "open");
    info->fh = static_cast<std::uint64_t>(directory);
    server_of(request).directories.emplace(directory, os::Descriptor(directory));
    fuse_reply_open(request, info);
}

/// The offsets are those of the underlying directory, which stay valid while entries change.
void on_readdir(fuse_req_t request,
                fuse_ino_t /*inode*/,
                std::size_t size,
                off_t offset,
                fuse_file_info* info) {
    const auto directory = static_cast<int>(info->fh);
    checked(::lseek(directory, offset, SEEK_SET), "lseek");
    alignas(dirent64) std::array<char, 4096> entries{};
    const ssize_t length =
        checked(::getdents64(directory, entries.data(), entries.size()), "getdents");
    std::string response(size, '\0');
    std::size_t used = 0;
    for (ssize_t at = 0; at < length;) {
        const auto* entry =
            static_cast<const dirent64*>(static_cast<const void*>(entries.data() + at));

        struct stat status {};

        status.st_ino = entry->d_ino;
        status.st_mode = static_cast<mode_t>(DTTOIF(entry->d_type));
        const std::size_t needed = fuse_add_direntry(
            request, response.data() + used, size - used, &entry->d_name[0], &status, entry->d_off);
        if (needed > size - used) {
            break;
        }
        used += needed;
        at += entry->d_reclen;
    }
    fuse_reply_buf(request, response.data(), used);
}

void on_releasedir(fuse_req_t request, fuse_ino_t /*inode*/, fuse_file_info* info) {
    server_of(request).directories.erase(static_cast<int>(info->fh));
    fuse_reply_err(request, 0);
}

}  // namespace

const fuse_lowlevel_ops& fuse_operations() {
    static const fuse_lowlevel_ops operations{.init = on_init,
                                              .lookup = guarded<on_lookup>,
                                              .forget = on_forget,
                                              .getattr = guarded<on_getattr>,
                                              .setattr = guarded<on_setattr>,
                                              .readlink = guarded<on_readlink>,
                                              .mknod = guarded<on_mknod>,
                                              .mkdir = guarded<on_mkdir>,
                                              .unlink = guarded<on_remove<false>>,
                                              .rmdir = guarded<on_remove<true>>,
                                              .symlink = guarded<on_symlink>,
                                              .rename = guarded<on_rename>,
                                              .link = guarded<on_link>,
                                              .open = on_open,
                                              .read = guarded<on_read>,
                                              .write = guarded<on_write>,
                                              .fsync = on_fsync<false>,
                                              .opendir = guarded<on_opendir>,
                                              .readdir = guarded<on_readdir>,
                                              .releasedir = on_releasedir,
                                              .fsyncdir = on_fsync<true>,
                                              .statfs = guarded<on_statfs>,
                                              .setxattr = guarded<on_setxattr>,
                                              .getxattr = on_getxattr,
                                              .listxattr = on_listxattr,
                                              .removexattr = guarded<on_removexattr>,
                                              .create = guarded<on_create>,
                                              .ioctl = guarded_ioctl,
                                              .fallocate = guarded<on_fallocate>,
                                              .lseek = guarded<on_lseek>};
    return operations;
}

}  // namespace squall::harness::process::disk_server
