// The functions of the C library that change files or sync them, as the preloaded library offers
// them instead.
#include <cstddef>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

#include "harness/drivers/process/disk_shim/undo_lists.hpp"

namespace {

using squall::harness::process::disk_shim::all_synced;
using squall::harness::process::disk_shim::Change;
using squall::harness::process::disk_shim::Sync;

long sync_call(long number, int fd) {
    return ::syscall(
        number, fd, 0L, 0L, 0L, 0L, long{squall::harness::process::disk_shim::own_call});
}

std::size_t total(const iovec* parts, int count) {
    std::size_t bytes = 0;
    for (int i = 0; i < count; ++i) {
        bytes += parts[i].iov_len;
    }
    return bytes;
}

int synced(long number, int fd) {
    const Sync sync(fd);
    const long result = sync_call(number, fd);
    if (result == 0) {
        sync.succeeded();
    }
    return static_cast<int>(result);
}

}  // namespace

// On x86-64 and arm64 the last two arguments are the halves of the offset, the second one unused.
extern "C" {

ssize_t write(int fd, const void* bytes, std::size_t count) {
    Change change(fd);
    change.note_write(-1, count);
    return ::syscall(SYS_write, fd, bytes, count);
}

ssize_t pwrite(int fd, const void* bytes, std::size_t count, off_t offset) {
    Change change(fd);
    change.note_write(offset, count);
    return ::syscall(SYS_pwrite64, fd, bytes, count, offset);
}

ssize_t pwrite64(int fd, const void* bytes, std::size_t count, off64_t offset) {
    return pwrite(fd, bytes, count, offset);
}

ssize_t writev(int fd, const iovec* parts, int count) {
    Change change(fd);
    change.note_write(-1, total(parts, count));
    return ::syscall(SYS_writev, fd, parts, count);
}

ssize_t pwritev(int fd, const iovec* parts, int count, off_t offset) {
    Change change(fd);
    change.note_write(offset, total(parts, count));
    return ::syscall(SYS_pwritev, fd, parts, count, offset, 0);
}

ssize_t pwritev64(int fd, const iovec* parts, int count, off64_t offset) {
    return pwritev(fd, parts, count, offset);
}

ssize_t pwritev2(int fd, const iovec* parts, int count, off_t offset, int flags) {
    Change change(fd);
    change.note_write(offset, total(parts, count), flags);
    return ::syscall(SYS_pwritev2, fd, parts, count, offset, 0, flags);
}

ssize_t pwritev64v2(int fd, const iovec* parts, int count, off64_t offset, int flags) {
    return pwritev2(fd, parts, count, offset, flags);
}

int ftruncate(int fd, off_t size) noexcept {
    Change change(fd);
    change.note_size(size);
    return static_cast<int>(::syscall(SYS_ftruncate, fd, size));
}

int ftruncate64(int fd, off64_t size) noexcept {
    return ftruncate(fd, size);
}

int truncate(const char* path, off_t size) noexcept {
    // Closing an O_PATH descriptor releases no record locks.
    const int fd = static_cast<int>(::syscall(SYS_openat, AT_FDCWD, path, O_PATH | O_CLOEXEC, 0));
    long result = 0;
    {
        Change change(fd);
        change.note_size(size);
        result = ::syscall(SYS_truncate, path, size);
    }
    if (fd >= 0) {
        ::syscall(SYS_close, fd);
    }
    return static_cast<int>(result);
}

int truncate64(const char* path, off64_t size) noexcept {
    return truncate(path, size);
}

// Other modes are not noted, so their files count as unobserved.
int fallocate(int fd, int mode, off_t offset, off_t length) {
    Change change(fd);
    if ((mode & ~FALLOC_FL_KEEP_SIZE) == 0) {
        change.note_growth(mode == 0 ? offset + length : 0);
    }
    return static_cast<int>(::syscall(SYS_fallocate, fd, mode, offset, length));
}

int fallocate64(int fd, int mode, off64_t offset, off64_t length) {
    return fallocate(fd, mode, offset, length);
}

int fsync(int fd) {
    return synced(SYS_fsync, fd);
}

int fdatasync(int fd) {
    return synced(SYS_fdatasync, fd);
}

void sync() noexcept {
    sync_call(SYS_sync, 0);
    all_synced();
}

int syncfs(int fd) noexcept {
    const long result = sync_call(SYS_syncfs, fd);
    if (result == 0) {
        all_synced();
    }
    return static_cast<int>(result);
}

int msync(void* begin, std::size_t length, int flags) {
    const long result = ::syscall(SYS_msync, begin, length, flags);
    if (result == 0 && (flags & MS_SYNC) != 0) {
        all_synced();
    }
    return static_cast<int>(result);
}
}
