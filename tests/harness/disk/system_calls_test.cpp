// Without a fault, the mounted disk must behave like the file system under it. The same random
// system calls run on both, and their results, errors and final trees are compared.
#include <array>
#include <cstdio>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <fstream>
#include <set>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "harness/drivers/process/node/mounted_disk.hpp"
#include "tests/harness/disk/tree.hpp"

namespace squall::harness::process {
namespace {

struct Call {
    std::size_t kind = 0;
    std::size_t slot = 0;  ///< Of the descriptor.
    std::size_t name = 0;
    std::size_t other = 0;  ///< A second name or slot, or a choice of flags.
    off_t offset = 0;
    std::size_t size = 0;
};

constexpr std::size_t call_kinds = 35;
constexpr std::size_t slots = 4;
constexpr std::array call_names{"a", "b", "c", "d/a", "d/b", "d", "e", "e/d"};

std::ostream& operator<<(std::ostream& out, const Call& call) {
    return out << "{" << call.kind << " fd" << call.slot << " " << call_names[call.name] << " "
               << call.other << " " << call.offset << "+" << call.size << "}";
}

/// Executes calls in the working directory, and describes each result.
class Caller {
  public:
    std::string execute(const Call& call) {
        errno = 0;
        seen_.clear();
        const long result = call.kind < 12   ? on_name(call)
                            : call.kind < 24 ? on_data(call)
                                             : on_descriptor(call);
        return result < 0
                   ? ::strerrorname_np(errno)
                   : std::to_string(result) + " " + std::to_string(std::hash<std::string>()(seen_));
    }

    int open(std::size_t slot, const char* name, int flags) {
        const int file = ::open(name, flags, 0666);
        if (file >= 0) {
            ::close(std::exchange(files_[slot], file));
        }
        return std::min(file, 0);
    }

  private:
    long describe(int result, const struct stat& status) {
        seen_ = std::to_string(status.st_mode) + " " + std::to_string(status.st_nlink) + " " +
                std::to_string(status.st_size);
        return result;
    }

    long list(const char* name) {
        DIR* directory = ::opendir(name);
        if (directory == nullptr) {
            return -1;
        }
        std::set<std::string> entries;
        while (const dirent* entry = ::readdir(directory)) {
            entries.insert(&entry->d_name[0] + std::to_string(entry->d_type));
        }
        for (const std::string& entry : entries) {
            seen_ += entry + "/";
        }
        return ::closedir(directory);
    }

    long on_name(const Call& call) {
        constexpr std::array open_flags{O_RDWR | O_CREAT,
                                        O_RDWR | O_CREAT | O_TRUNC,
                                        O_RDWR | O_CREAT | O_EXCL,
                                        O_WRONLY | O_CREAT | O_APPEND,
                                        O_RDWR | O_CREAT | O_DSYNC,
                                        O_RDWR | O_APPEND | O_SYNC,
                                        O_RDONLY,
                                        O_RDWR | O_NOFOLLOW};
        const char* name = call_names[call.name];
        const char* other = call_names[call.other];

        struct stat status {};

        switch (call.kind) {
            case 0:
            case 1:
                return open(call.slot, name, open_flags[call.other]);
            case 2:
                return ::mkdir(name, 0777);
            case 3:
                return call.slot == 0 ? ::rmdir(name) : ::unlink(name);
            case 4:
                return ::renameat2(
                    AT_FDCWD, name, AT_FDCWD, other, static_cast<unsigned>(call.slot % 3));
            case 5:
                return ::link(name, other);
            case 6:
                return ::symlink(other, name);
            case 7:
                seen_.resize(64);
                return ::readlink(name, seen_.data(), seen_.size());
            case 8:
                return describe(::lstat(name, &status), status);
            case 9:
                return ::chmod(name, static_cast<mode_t>(0700 + call.other));
            case 10:
                return ::truncate(name, call.offset);
            default:
                return list(call.slot == 0 ? name : ".");
        }
    }

    /// Reads and changes the file through a shared mapping.
    long map(const Call& call, int file) {
        struct stat status {};

        if (::fstat(file, &status) != 0 || status.st_size == 0) {
            return 0;
        }
        const auto size = static_cast<std::size_t>(status.st_size);
        void* mapping = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (mapping == MAP_FAILED) {
            return -1;
        }
        char* bytes = static_cast<char*>(mapping);
        seen_.assign(bytes, size);
        const std::size_t from = static_cast<std::size_t>(call.offset) % size;
        std::memset(bytes + from, ++letter_, std::min(call.size, size - from));
        if (call.other % 2 == 0) {
            ::msync(mapping, size, MS_SYNC);
        }
        // The mapping may stay, so that its dirty pages meet later calls.
        return call.other < 4 ? ::munmap(mapping, size) : 0;
    }

    /// O_DIRECT with the alignment that every file system accepts.
    long transfer_directly(const Call& call) {
        alignas(4096) static std::array<char, 8192> block;
        const int file =
            ::open(call_names[call.name], O_RDWR | O_DIRECT | (call.slot == 0 ? O_DSYNC : 0));
        block.fill(++letter_);
        const off_t offset = call.offset / 4096 * 4096;
        const ssize_t done = file < 0 ? -1
                             : call.other % 2 == 0
                                 ? ::pwrite(file, block.data(), block.size(), offset)
                                 : ::pread(file, block.data(), block.size(), offset);
        const int error = errno;
        seen_.assign(block.data(), static_cast<std::size_t>(std::max<ssize_t>(done, 0)));
        ::close(file);
        errno = error;
        return done;
    }

    long on_data(const Call& call) {
        const int file = files_[call.slot];
        const std::string bytes(call.size, ++letter_);
        const off_t offset = call.offset;
        switch (call.kind) {
            case 12:
            case 13:
                return ::write(file, bytes.data(), bytes.size());
            case 14:
            case 15:
                return ::pwrite(file, bytes.data(), bytes.size(), offset);
            case 16:
                seen_.resize(call.size);
                return ::read(file, seen_.data(), seen_.size());
            case 17:
            case 18:
                seen_.resize(4 * call.size);
                return ::pread(file, seen_.data(), seen_.size(), offset / 2);
            case 19:
            case 20:
                return map(call, file);
            case 21:
                return transfer_directly(call);
            default:
                return copy(call, offset);
        }
    }

    /// Copying within one file depends on the order in which a file system moves the pages.
    long copy(const Call& call, off_t offset) {
        const int from = files_[call.other % slots];
        const int to = files_[call.slot];

        struct stat source {};

        struct stat target {};

        if (::fstat(from, &source) != 0 || ::fstat(to, &target) != 0 ||
            source.st_ino == target.st_ino) {
            return 0;
        }
        return call.kind == 22 ? ::sendfile(to, from, &offset, call.size)
                               : ::copy_file_range(from, &offset, to, nullptr, call.size, 0);
    }

    long on_descriptor(const Call& call) {
        constexpr std::array modes{0,
                                   FALLOC_FL_KEEP_SIZE,
                                   FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                   FALLOC_FL_ZERO_RANGE};
        const int file = files_[call.slot];

        struct stat status {};

        struct flock lock {};

        lock.l_type = static_cast<short>(call.other % 3);
        lock.l_start = call.offset;
        lock.l_len = static_cast<off_t>(call.size);
        const std::array times{timespec{call.offset, 1}, timespec{call.offset, 2}};
        switch (call.kind) {
            case 24:
                return ::ftruncate(file, call.offset);
            case 25:
            case 26:
                return ::fallocate(file, modes[call.other % modes.size()], call.offset, lock.l_len);
            case 27:
                return call.other % 2 == 0 ? ::fsync(file) : ::fdatasync(file);
            case 28:
                // The end of a directory is private to its file system.
                return ::fstat(file, &status) == 0 && S_ISDIR(status.st_mode)
                           ? 0
                           : ::lseek(file, call.offset / 4, static_cast<int>(call.other % 3));
            case 29:
            case 30:
                return describe(::fstat(file, &status), status);
            case 31:
                return ::flock(file,
                               LOCK_NB | std::array{LOCK_SH, LOCK_EX, LOCK_UN}[call.other % 3]);
            case 32:
                return ::fcntl(file, F_SETLK, &lock);
            case 33:
                return ::fcntl(file, F_OFD_SETLK, &lock);
            default:
                return ::futimens(file, times.data()) == 0 && ::fstat(file, &status) == 0
                           ? status.st_mtim.tv_sec
                           : -1;
        }
    }

    std::array<int, slots> files_{-1, -1, -1, -1};
    std::string seen_;
    char letter_ = 0;
};

/// Runs the calls in a child process, and returns one line for each.
std::string transcript(const std::vector<Call>& calls,
                       const std::string& directory,
                       const os::Command& command) {
    const std::string log = directory + ".log";
    const pid_t child = ::fork();
    if (child == 0) {
        if ((command.before_exec && !command.before_exec()) || ::chdir(directory.c_str()) != 0) {
            ::_exit(1);
        }
        std::ofstream out(log);
        Caller caller;
        ::mkdir("d", 0777);
        for (std::size_t slot = 0; slot < slots; ++slot) {
            caller.open(slot, call_names[slot % 3 == 0 ? 0 : slot + 1], O_RDWR | O_CREAT);
        }
        for (const Call& call : calls) {
            out << call << ": " << caller.execute(call) << std::endl;
        }
        ::_exit(0);
    }
    int status = -1;
    ::waitpid(child, &status, 0);
    RC_ASSERT(status == 0);
    return os::content_of(log);
}

rc::Gen<Call> any_call() {
    const auto below = [](std::size_t bound) {
        return rc::gen::resize(100, rc::gen::inRange<std::size_t>(0, bound));
    };
    return rc::gen::build<Call>(rc::gen::set(&Call::kind, below(call_kinds)),
                                rc::gen::set(&Call::slot, below(slots)),
                                rc::gen::set(&Call::name, below(call_names.size())),
                                rc::gen::set(&Call::other, below(call_names.size())),
                                rc::gen::set(&Call::offset, rc::gen::cast<off_t>(below(20'000))),
                                rc::gen::set(&Call::size,
                                             rc::gen::weightedOneOf<std::size_t>(
                                                 {{20, below(6000)}, {1, below(400'000)}})));
}

TEST(SystemCalls, HaveTheSameResultsAsOnTheUnderlyingFileSystem) {
    if (!obstacle_to_fuse().empty()) {
        GTEST_SKIP() << obstacle_to_fuse();
    }
    EXPECT_TRUE(rc::check([] {
        const auto calls = *rc::gen::scale(2, rc::gen::container<std::vector<Call>>(any_call()));
        const os::ScratchDirectory scratch("");
        const std::string plain = scratch.path() + "/plain";
        const std::string served = scratch.path() + "/served";
        std::filesystem::create_directory(plain);
        std::filesystem::create_directory(served);
        boost::asio::io_context io;
        const auto disk = mount_disk(io, served, 0, {.ordered_journal = true});
        os::Command command;
        disk->attach(command);

        RC_ASSERT(transcript(calls, served, command) == transcript(calls, plain, {}));

        disk->ask({.command = volume::Command::eject});
        RC_ASSERT(harness::test::tree_of(served) == harness::test::tree_of(plain));
    }));
}

}  // namespace
}  // namespace squall::harness::process
