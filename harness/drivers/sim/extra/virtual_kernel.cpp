#include "harness/drivers/sim/extra/virtual_kernel.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <string_view>
#include <sys/file.h>
#include <system_error>
#include <utility>

#include "harness/drivers/sim/node_crash.hpp"

namespace squall::harness::sim {

namespace {

int kernel_error(int number) {
    errno = number;
    return -1;
}

}  // namespace

VirtualKernel::VirtualKernel(raft::storage::MemoryDisk& disk, std::uint64_t seed)
    : disk_(disk),
      draws_(seed, "kernel"),
      allocates_(draws_.percent(70)),
      created_(!disk.list().empty()),
      parent_synced_(created_) {}

std::string VirtualKernel::misuse() const {
    return misuse_.empty() && (!descriptors_.empty() || listing_) ? "left a file descriptor open"
                                                                  : misuse_;
}

bool VirtualKernel::is_beyond_model(std::string_view error) const {
    return unsupported_ ||
           (!saw_closed_ && error.ends_with(std::generic_category().message(EBADF)));
}

bool VirtualKernel::enter(const char* call, bool interruptible) {
    constexpr std::uint64_t calls_max = 100'000;
    if (calls_ > calls_max) {
        throw NodeCrash{std::string("it calls ") + call + " endlessly"};
    }
    if (calls_++ == failing_) {
        failed_ = call;
        errno = EIO;
        return false;
    }
    if (interruptible && draws_.percent(5)) {
        errno = EINTR;
        return false;
    }
    return true;
}

VirtualKernel::Descriptor* VirtualKernel::find(int fd, Descriptor::Kind kind) {
    const auto found = descriptors_.find(fd);
    if (found == descriptors_.end() || found->second.kind != kind) {
        (found == descriptors_.end() ? saw_closed_ : unsupported_) = true;
        errno = EBADF;
        return nullptr;
    }
    return &found->second;
}

raft::storage::File* VirtualKernel::file_for(const char* call, int fd, bool interruptible) {
    const Descriptor* open =
        enter(call, interruptible) ? find(fd, Descriptor::Kind::file) : nullptr;
    return open == nullptr ? nullptr : open->file.get();
}

bool VirtualKernel::exists(const char* name) {
    return std::ranges::count(disk_.list(), name) > 0;
}

std::size_t VirtualKernel::transferred(std::size_t size) {
    return size > 1 && draws_.percent(15) ? draws_.between(1, size - 1) : size;
}

int VirtualKernel::add(Descriptor descriptor) {
    descriptors_.emplace(next_fd_, std::move(descriptor));
    return next_fd_++;
}

int VirtualKernel::mkdir(const char* /*path*/, mode_t /*mode*/) {
    if (!enter("mkdir", false)) {
        return -1;
    }
    return std::exchange(created_, true) ? kernel_error(EEXIST) : 0;
}

int VirtualKernel::openat(int parent, const char* path, int flags, mode_t /*mode*/) {
    if (!enter("open", true)) {
        return -1;
    }
    const std::string_view name = path;
    if (parent == AT_FDCWD) {
        const bool own = name == directory;
        return (own ? created_ : name == "/data")
                   ? add({own ? Descriptor::Kind::directory : Descriptor::Kind::parent})
                   : kernel_error(ENOENT);
    }
    if (find(parent, Descriptor::Kind::directory) == nullptr) {
        return -1;
    }
    if (name == "lock") {
        return add({Descriptor::Kind::lock});
    }
    const bool there = exists(path);
    if (!there && (flags & O_CREAT) == 0) {
        return kernel_error(ENOENT);
    }
    return add({Descriptor::Kind::file, disk_.open(path, !there || (flags & O_TRUNC) != 0)});
}

int VirtualKernel::close(int fd) {
    if (fd >= 0 && descriptors_.erase(fd) == 0) {
        misuse_ = "closed a file descriptor that was not open";
    }
    locker_ = fd == locker_ ? -1 : locker_;
    return fd < 0 ? kernel_error(EBADF) : 0;
}

int VirtualKernel::flock(int fd, int operation) {
    if (!enter("flock", true) || find(fd, Descriptor::Kind::lock) == nullptr) {
        return -1;
    }
    if (locker_ >= 0 && locker_ != fd) {
        return kernel_error(EWOULDBLOCK);
    }
    locker_ = (operation & LOCK_EX) != 0 ? fd : -1;
    return 0;
}

ssize_t VirtualKernel::pwrite(int fd, const char* bytes, std::size_t size, off_t offset) {
    raft::storage::File* file = file_for("write", fd, true);
    if (file == nullptr) {
        return -1;
    }
    const std::size_t written = transferred(size);
    file->write(static_cast<std::uint64_t>(offset), {bytes, written});
    return static_cast<ssize_t>(written);
}

ssize_t VirtualKernel::pread(int fd, char* bytes, std::size_t size, off_t offset) {
    raft::storage::File* file = file_for("read", fd, true);
    if (file == nullptr) {
        return -1;
    }
    const std::string read = file->read(static_cast<std::uint64_t>(offset), transferred(size));
    return static_cast<ssize_t>(read.copy(bytes, read.size()));
}

int VirtualKernel::fallocate(int fd, int /*mode*/, off_t offset, off_t length) {
    raft::storage::File* file = file_for("fallocate", fd, true);
    if (file == nullptr) {
        return -1;
    }
    if (!allocates_) {
        return kernel_error(draws_.percent(50) ? EOPNOTSUPP : ENOSYS);
    }
    file->allocate(static_cast<std::uint64_t>(offset + length));
    return 0;
}

int VirtualKernel::ftruncate(int fd, off_t length) {
    raft::storage::File* file = file_for("ftruncate", fd, true);
    if (file == nullptr) {
        return -1;
    }
    if (static_cast<std::uint64_t>(length) < file->size()) {
        unsupported_ = true;  // MemoryDisk cannot shorten a file.
        return kernel_error(EINVAL);
    }
    file->allocate(static_cast<std::uint64_t>(length));
    return 0;
}

int VirtualKernel::fstat(int fd, struct stat* status) {
    raft::storage::File* file = file_for("fstat", fd, false);
    if (file == nullptr) {
        return -1;
    }
    status->st_mode = S_IFREG;
    status->st_size = static_cast<off_t>(file->size());
    return 0;
}

int VirtualKernel::fdatasync(int fd) {
    const bool fails = calls_ == failing_;
    raft::storage::File* file = file_for("fdatasync", fd, true);
    if (file != nullptr) {
        file->sync_data();
        misuse_ = parent_synced_ ? misuse_ : "relied on a directory whose own name was not durable";
        return 0;
    }
    // The kernel may also mark the pages as clean, so that no later call writes them.
    if (const Descriptor* open = fails ? find(fd, Descriptor::Kind::file) : nullptr;
        open != nullptr && draws_.percent(50)) {
        disk_.fail_next_sync();
        try {
            open->file->sync_data();
        } catch (const raft::storage::DiskError&) {
            errno = EIO;
        }
    }
    return -1;
}

int VirtualKernel::fsync(int fd) {
    const auto found = descriptors_.find(fd);
    if (found != descriptors_.end() && found->second.kind == Descriptor::Kind::file) {
        return fdatasync(fd);
    }
    if (!enter("fsync", false)) {
        return -1;
    }
    if (found != descriptors_.end() && found->second.kind == Descriptor::Kind::parent) {
        parent_synced_ = true;
    } else if (find(fd, Descriptor::Kind::directory) != nullptr) {
        disk_.sync_directory();
    } else {
        return -1;
    }
    return 0;
}

int VirtualKernel::renameat(int from_directory,
                            const char* from,
                            int to_directory,
                            const char* to) {
    if (!enter("rename", false) || find(from_directory, Descriptor::Kind::directory) == nullptr ||
        find(to_directory, Descriptor::Kind::directory) == nullptr) {
        return -1;
    }
    if (!exists(from)) {
        return kernel_error(ENOENT);
    }
    disk_.rename(from, to);
    return 0;
}

int VirtualKernel::unlinkat(int parent, const char* path, int /*flags*/) {
    if (!enter("unlink", false) || find(parent, Descriptor::Kind::directory) == nullptr) {
        return -1;
    }
    if (!exists(path)) {
        return kernel_error(ENOENT);
    }
    disk_.remove(path);
    return 0;
}

DIR* VirtualKernel::opendir(const char* /*path*/) {
    if (!enter("opendir", false)) {
        return nullptr;
    }
    // Entries are returned from the back, so that callers cannot rely on their order.
    listing_ = disk_.list();
    listing_->insert(listing_->end(), {"lock", "..", "."});
    return static_cast<DIR*>(static_cast<void*>(&listing_));
}

dirent* VirtualKernel::readdir(DIR* stream) {
    if (stream == nullptr || !listing_) {
        throw NodeCrash{"it reads a directory that is not open"};
    }
    if (!enter("readdir", false) || listing_->empty()) {
        return nullptr;
    }
    entry_ = {};
    listing_->back().copy(static_cast<char*>(entry_.d_name), sizeof(entry_.d_name) - 1);
    listing_->pop_back();
    return &entry_;
}

int VirtualKernel::closedir(DIR* /*stream*/) {
    listing_.reset();
    return 0;
}

}  // namespace squall::harness::sim
