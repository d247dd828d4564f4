// System calls over a MemoryDisk, so that PosixDisk runs in the simulator. Like a real kernel it
// may interrupt calls, transfer fewer bytes than requested, and lack fallocate.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/plan/draws.hpp"
#include "raft/storage/memory_disk.hpp"
#include "raft/storage/system_calls.hpp"

namespace squall::harness::sim {

class VirtualKernel final : public raft::storage::SystemCalls {
  public:
    /// The only directory that can be created. Its files are those of the disk.
    static constexpr const char* directory = "/data/node";

    /// Equal seeds give equal interruptions. `disk` must outlive the kernel.
    VirtualKernel(raft::storage::MemoryDisk& disk, std::uint64_t seed);

    /// The call with this number, counted from 0, fails with EIO. Closing calls do not count.
    void fail_call(std::uint64_t number) { failing_ = number; }

    [[nodiscard]] std::uint64_t calls() const { return calls_; }

    /// The name of the call that was made to fail, or null.
    [[nodiscard]] const char* failed() const { return failed_; }

    /// Returns whether the error of a call may be due to this kernel's limits: it does not model
    /// that use, or one of its descriptors went to the C library.
    [[nodiscard]] bool is_beyond_model(std::string_view error) const;

    /// Describes the first misuse, or returns nothing. Call it when all files should be closed.
    [[nodiscard]] std::string misuse() const;

    int mkdir(const char* path, mode_t mode) override;
    int openat(int parent, const char* path, int flags, mode_t mode) override;
    int close(int fd) override;
    int flock(int fd, int operation) override;
    ssize_t pwrite(int fd, const char* bytes, std::size_t size, off_t offset) override;
    ssize_t pread(int fd, char* bytes, std::size_t size, off_t offset) override;
    int fallocate(int fd, int mode, off_t offset, off_t length) override;
    int ftruncate(int fd, off_t length) override;
    int fstat(int fd, struct stat* status) override;
    int fdatasync(int fd) override;
    int fsync(int fd) override;
    int renameat(int from_directory, const char* from, int to_directory, const char* to) override;
    int unlinkat(int parent, const char* path, int flags) override;
    DIR* opendir(const char* path) override;
    dirent* readdir(DIR* stream) override;
    int closedir(DIR* stream) override;

  private:
    struct Descriptor {
        enum class Kind : std::uint8_t { parent, directory, lock, file };
        Kind kind = Kind::file;
        std::unique_ptr<raft::storage::File> file{};
    };

    /// Counts a call. Returns false, with `errno` set, if it fails or is interrupted.
    [[nodiscard]] bool enter(const char* call, bool interruptible);
    /// Returns null, with `errno` set, unless the descriptor is open and of that kind.
    [[nodiscard]] Descriptor* find(int fd, Descriptor::Kind kind);
    [[nodiscard]] raft::storage::File* file_for(const char* call, int fd, bool interruptible);
    [[nodiscard]] bool exists(const char* name);
    [[nodiscard]] std::size_t transferred(std::size_t size);
    int add(Descriptor descriptor);

    raft::storage::MemoryDisk& disk_;
    Draws draws_;
    bool allocates_;
    bool created_;
    bool parent_synced_;
    std::map<int, Descriptor> descriptors_;
    /// No real descriptor has such a number, so a call that bypasses this kernel fails.
    int next_fd_ = 1 << 30;
    int locker_ = -1;
    std::optional<std::vector<std::string>> listing_;
    dirent entry_{};
    std::uint64_t calls_ = 0;
    std::optional<std::uint64_t> failing_;
    const char* failed_ = nullptr;
    bool unsupported_ = false;
    bool saw_closed_ = false;  ///< A call got a descriptor that is not open.
    std::string misuse_;
};

}  // namespace squall::harness::sim
