#include "raft/storage/system_calls.hpp"

#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

namespace squall::raft::storage {

namespace {

class LibraryCalls final : public SystemCalls {
  public:
    int mkdir(const char* path, mode_t mode) override { return ::mkdir(path, mode); }

    int openat(int directory, const char* path, int flags, mode_t mode) override {
        return ::openat(directory, path, flags, mode);
    }

    int close(int fd) override { return ::close(fd); }

    int flock(int fd, int operation) override { return ::flock(fd, operation); }

    ssize_t pwrite(int fd, const char* bytes, std::size_t size, off_t offset) override {
        return ::pwrite(fd, bytes, size, offset);
    }

    ssize_t pread(int fd, char* bytes, std::size_t size, off_t offset) override {
        return ::pread(fd, bytes, size, offset);
    }

    int fallocate(int fd, int mode, off_t offset, off_t length) override {
        return ::fallocate(fd, mode, offset, length);
    }

    int ftruncate(int fd, off_t length) override { return ::ftruncate(fd, length); }

    int fstat(int fd, struct stat* status) override { return ::fstat(fd, status); }

    int fdatasync(int fd) override { return ::fdatasync(fd); }

    int fsync(int fd) override { return ::fsync(fd); }

    int renameat(int from_directory, const char* from, int to_directory, const char* to) override {
        return ::renameat(from_directory, from, to_directory, to);
    }

    int unlinkat(int directory, const char* path, int flags) override {
        return ::unlinkat(directory, path, flags);
    }

    DIR* opendir(const char* path) override { return ::opendir(path); }

    dirent* readdir(DIR* stream) override { return ::readdir(stream); }

    int closedir(DIR* stream) override { return ::closedir(stream); }
};

}  // namespace

SystemCalls& SystemCalls::real() {
    // Disks with static storage duration still close their files at exit.
    static auto* const calls = new LibraryCalls;
    return *calls;
}

}  // namespace squall::raft::storage
