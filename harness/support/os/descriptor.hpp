// A file descriptor that is closed with its owner.
#pragma once

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "harness/support/failure.hpp"

namespace squall::harness::os {

class Descriptor {
  public:
    explicit Descriptor(int number = -1) : number_(number) {}

    ~Descriptor() {
        if (number_ >= 0) {
            ::close(number_);
        }
    }

    Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}

    Descriptor& operator=(Descriptor&& other) noexcept {
        std::swap(number_, other.number_);
        return *this;
    }

    Descriptor(const Descriptor&) = delete;
    Descriptor& operator=(const Descriptor&) = delete;

    [[nodiscard]] int number() const { return number_; }

    /// The caller now has to close it.
    [[nodiscard]] int release() { return std::exchange(number_, -1); }

  private:
    int number_;
};

/// Returns the end to read from, and the end to write to; both are closed on exec. Throws Failure
/// with `problem` and the reason.
[[nodiscard]] inline std::pair<Descriptor, Descriptor> make_pipe(
    const std::string& problem = "cannot create a pipe") {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
        throw Failure(problem + ": " + std::generic_category().message(errno));
    }
    return {Descriptor(ends[0]), Descriptor(ends[1])};
}

}  // namespace squall::harness::os
