// The program's file descriptors. All are the emulator's own numbers, so the program never sees a
// real one. As in the kernel, duplicates share an open file description, which ends with the last.
#pragma once

#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <sys/stat.h>
#include <sys/uio.h>

#include "hosts/emulator/channel.hpp"

namespace squall::emulator {

class Description : public std::enable_shared_from_this<Description> {
  public:
    explicit Description(int status_flags) : flags(status_flags & ~O_CLOEXEC) {}

    virtual ~Description() = default;
    Description(const Description&) = delete;
    Description& operator=(const Description&) = delete;

    virtual long read(std::span<char> /*into*/) { return -EINVAL; }

    virtual long write(std::string_view /*bytes*/) { return -EINVAL; }

    virtual long status(struct stat& into) const;

    /// Returns the bits of `poll` that hold now.
    [[nodiscard]] virtual unsigned events() const;

    /// Returns the result of FIONREAD.
    [[nodiscard]] virtual std::size_t unread() const { return 0; }

    [[nodiscard]] bool blocks() const { return (flags & O_NONBLOCK) == 0; }

    [[nodiscard]] bool readable() const { return (flags & O_ACCMODE) != O_WRONLY; }

    [[nodiscard]] bool writable() const { return (flags & O_ACCMODE) != O_RDONLY; }

    /// Returns whether one of the events holds. A blocking description waits for that.
    [[nodiscard]] bool await(unsigned wanted, Nanos deadline = never) const;

    int flags;
    /// Counts the changes that wake a waiter, for edge-triggered epoll.
    std::uint64_t changes = 1;
    /// The same for those that wake only readers, and only writers.
    std::uint64_t arrivals = 0;
    std::uint64_t departures = 0;
};

/// Returns the lowest free descriptor from `first` on. Of the flags, only O_CLOEXEC counts.
[[nodiscard]] long install(std::shared_ptr<Description> description, int flags, int first = 0);

/// Returns null if the descriptor is not open.
[[nodiscard]] std::shared_ptr<Description> description_of(int descriptor);

/// Calls `use` with the description, or returns `mismatch` if that is of another kind.
template <typename Kind = Description>
long with(int descriptor, const auto& use, long mismatch = -EINVAL) {
    const std::shared_ptr<Description> open = description_of(descriptor);
    Kind* kind = dynamic_cast<Kind*>(open.get());
    return open == nullptr ? -EBADF : kind == nullptr ? mismatch : use(*kind);
}

/// Moves the beginning of `from` into the buffer, and returns its size.
long take_bytes(std::string& from, std::span<char> into);

[[nodiscard]] std::string gather(std::span<const iovec> parts);

/// Reads once, for all buffers together.
long scatter(std::span<const iovec> parts, const std::function<long(std::span<char>)>& read);

/// Adds to the standard input.
void feed_input(std::string_view bytes);

/// Returns whether a new program would get the same descriptors as it gets at the start.
[[nodiscard]] bool has_initial_descriptors();

}  // namespace squall::emulator
