#include "harness/drivers/process/disk_shim/undo_lists.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

// Everything is done by system call: the functions of the C library are the ones that are replaced.
namespace squall::harness::process::disk_shim {
namespace {

constexpr std::uint64_t sector = 512;

/// A signal handler may write while its thread holds a list.
thread_local bool holding = false;

template <typename... Arguments>
long call(long number, Arguments... arguments) {
    return ::syscall(number, arguments...);
}

/// Programs look at errno only after a call that failed, but ours must not spoil theirs.
class KeptError {
  public:
    KeptError() = default;

    ~KeptError() { errno = error_; }

    KeptError(const KeptError&) = delete;
    KeptError& operator=(const KeptError&) = delete;

  private:
    int error_ = errno;
};

bool is_regular(int fd, struct statx& status) {
    return call(SYS_statx, fd, "", AT_EMPTY_PATH, status_mask, &status) == 0 &&
           S_ISREG(status.stx_mode);
}

std::array<char, 32> link_to(int fd) {
    std::array<char, 32> link{};
    std::snprintf(link.data(), link.size(), "/proc/self/fd/%d", fd);
    return link;
}

bool stands_in_folder(int fd) {
    static const char* const folder = std::getenv(folder_variable);
    if (folder == nullptr) {
        return false;
    }
    std::array<char, PATH_MAX> path{};
    const long length =
        call(SYS_readlinkat, AT_FDCWD, link_to(fd).data(), path.data(), path.size() - 1);
    const std::size_t prefix = std::strlen(folder);
    return length > static_cast<long>(prefix) && std::strncmp(path.data(), folder, prefix) == 0 &&
           path[prefix] == '/';
}

/// Returns the locked list, or -1.
int open_list(int directory, const char* name, ListHeader& header) {
    const int list =
        static_cast<int>(call(SYS_openat, directory, name, O_RDWR | O_CREAT | O_CLOEXEC, 0644));
    if (list >= 0) {
        holding = true;
        while (call(SYS_flock, list, LOCK_EX) != 0 && errno == EINTR) {
        }
        call(SYS_pread64, list, &header, sizeof(header), off_t{0});
    }
    return list;
}

void store(int list, const ListHeader& header) {
    call(SYS_pwrite64, list, &header, sizeof(header), off_t{0});
}

void close_list(int list, const ListHeader& header) {
    store(list, header);
    call(SYS_flock, list, LOCK_UN);  // A child that was forked meanwhile shares the lock.
    call(SYS_close, list);
    holding = false;
}

/// Bytes to be copied from a file to the current position of its list.
struct Copy {
    int list = -1;
    off_t offset = 0;
    std::uint64_t left = 0;
    std::array<char, 32> link{};
};

void transfer(int source, Copy& copy) {
    while (copy.left > 0) {
        const long sent = call(SYS_sendfile, copy.list, source, &copy.offset, copy.left);
        if (sent <= 0) {
            return;
        }
        copy.left -= static_cast<std::uint64_t>(sent);
    }
}

/// A process loses its record locks on a file when it closes any descriptor of it. The locks belong
/// to the descriptor table, so a thread with a table of its own opens the file.
void transfer_from_new_descriptor(Copy& copy) {
    const auto body = [](void* argument) {
        Copy& own = *static_cast<Copy*>(argument);
        transfer(static_cast<int>(call(SYS_openat, AT_FDCWD, own.link.data(), O_RDONLY)), own);
        call(SYS_close_range, 0U, ~0U, 0U);
        return 0;
    };
    alignas(64) std::array<char, 8192> stack{};
    sigset_t all;
    sigset_t before;
    ::sigfillset(&all);
    ::sigprocmask(SIG_SETMASK, &all, &before);
    ::clone(body,
            stack.data() + stack.size(),
            CLONE_VM | CLONE_SIGHAND | CLONE_THREAD | CLONE_VFORK,
            &copy);
    ::sigprocmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace

Change::Change(int fd) : fd_(fd) {
    static const char* const lists = std::getenv(lists_variable);
    const KeptError kept;

    struct statx status {};

    if (holding || lists == nullptr || !is_regular(fd, status) || !stands_in_folder(fd)) {
        return;
    }
    std::array<char, PATH_MAX> path{};
    std::snprintf(path.data(),
                  path.size(),
                  "%s/%llu-%llu",
                  lists,
                  status.stx_ino,
                  static_cast<unsigned long long>(birth_of(status)));
    list_ = open_list(AT_FDCWD, path.data(), header_);
    if (list_ >= 0 && is_regular(fd, status)) {
        header_.notice(stamp_of(status));
    }
}

Change::~Change() {
    const KeptError kept;
    if (list_ < 0) {
        return;
    }
    if (struct statx status{}; header_.changing && is_regular(fd_, status)) {
        header_.stamp = stamp_of(status);
        header_.changing = false;
    }
    close_list(list_, header_);
}

void Change::note_write(off_t offset, std::size_t count, int flags) {
    const KeptError kept;
    const long mode = list_ >= 0 ? call(SYS_fcntl, fd_, F_GETFL) : -1;
    if (mode < 0 || count == 0) {
        return;
    }
    if ((mode & O_APPEND) != 0 || (flags & RWF_APPEND) != 0) {
        offset = static_cast<off_t>(header_.stamp.size);
    } else if (offset < 0) {
        offset = call(SYS_lseek, fd_, off_t{0}, SEEK_CUR);
    }
    const bool durable = (mode & O_DSYNC) != 0 || (flags & (RWF_DSYNC | RWF_SYNC)) != 0;
    const auto begin = static_cast<std::uint64_t>(offset);
    note({durable ? Kind::durable_write : Kind::write, begin, count}, durable ? 0 : begin + count);
}

void Change::note_size(off_t size) {
    const KeptError kept;
    if (list_ >= 0 && size >= 0) {
        const auto wanted = static_cast<std::uint64_t>(size);
        note({Kind::resize, wanted}, wanted < header_.stamp.size ? header_.stamp.size : 0);
    }
}

void Change::note_growth(off_t size) {
    note_size(std::max(size, static_cast<off_t>(header_.stamp.size)));
}

/// Saves the sectors from the record's offset up to `end`.
void Change::note(UndoRecord record, std::uint64_t end) {
    header_.changing = true;
    if (record.kind != Kind::durable_write || header_.begin != header_.end) {
        const std::uint64_t from = record.offset / sector * sector;
        record.size_before = header_.stamp.size;
        record.length =
            std::max(from, std::min(record.size_before, (end + sector - 1) / sector * sector)) -
            from;
        Copy copy{list_, static_cast<off_t>(from), record.length, link_to(fd_)};
        call(SYS_lseek, list_, sizeof(ListHeader) + header_.end, SEEK_SET);
        const bool written = call(SYS_write, list_, &record, sizeof(record)) == sizeof(record);
        transfer(fd_, copy);
        if (copy.left > 0) {
            transfer_from_new_descriptor(copy);
        }
        header_.unobserved = header_.unobserved || !written || copy.left > 0;
        header_.end += sizeof(record) + record.length;
    }
    store(list_, header_);
}

void all_synced() {
    const KeptError kept;
    const char* const lists = std::getenv(lists_variable);
    DIR* const directory = lists == nullptr || holding ? nullptr : ::opendir(lists);
    if (directory == nullptr) {
        return;
    }
    while (const dirent* entry = ::readdir(directory)) {
        ListHeader header;
        if (const int list = open_list(::dirfd(directory), &entry->d_name[0], header); list >= 0) {
            header.clear();
            close_list(list, header);
        }
    }
    ::closedir(directory);
}

Sync::Sync(int fd) : fd_(fd), before_(Change(fd).header_) {}

void Sync::succeeded() const {
    if (before_.begin == before_.end) {
        return;
    }
    Change change(fd_);
    ListHeader& header = change.header_;
    if (header.epoch == before_.epoch && header.end == before_.end) {
        header.clear();
    } else if (header.epoch == before_.epoch) {
        header.begin = std::max(header.begin, before_.end);
    }
}

}  // namespace squall::harness::process::disk_shim
