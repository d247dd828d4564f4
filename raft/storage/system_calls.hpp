// The system calls of PosixDisk. The simulator replaces them to inject errors, interruptions and
// short transfers, so PosixDisk should pass its descriptors to no other function. `squall compare`
// builds a patch with the simulator of its base, so a new function here needs a default body.
#pragma once

#include <cstddef>
#include <dirent.h>
#include <sys/stat.h>
#include <sys/types.h>

namespace squall::raft::storage {

/// Each function has the contract of its namesake in the C library, including `errno`.
class SystemCalls {
  public:
    SystemCalls() = default;
    SystemCalls(const SystemCalls&) = delete;
    SystemCalls& operator=(const SystemCalls&) = delete;
    virtual ~SystemCalls() = default;

    /// Returns the calls of the C library. They are thread-safe and never destroyed.
    [[nodiscard]] static SystemCalls& real();

    virtual int mkdir(const char* path, mode_t mode) = 0;
    virtual int openat(int directory, const char* path, int flags, mode_t mode) = 0;
    virtual int close(int fd) = 0;
    virtual int flock(int fd, int operation) = 0;
    virtual ssize_t pwrite(int fd, const char* bytes, std::size_t size, off_t offset) = 0;
    virtual ssize_t pread(int fd, char* bytes, std::size_t size, off_t offset) = 0;
    virtual int fallocate(int fd, int mode, off_t offset, off_t length) = 0;
    virtual int ftruncate(int fd, off_t length) = 0;
    virtual int fstat(int fd, struct stat* status) = 0;
    virtual int fdatasync(int fd) = 0;
    virtual int fsync(int fd) = 0;
    virtual int renameat(int from_directory,
                         const char* from,
                         int to_directory,
                         const char* to) = 0;
    virtual int unlinkat(int directory, const char* path, int flags) = 0;
    virtual DIR* opendir(const char* path) = 0;
    virtual dirent* readdir(DIR* stream) = 0;
    virtual int closedir(DIR* stream) = 0;
};

}  // namespace squall::raft::storage
