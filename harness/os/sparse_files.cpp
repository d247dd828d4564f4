#include "harness/os/sparse_files.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <vector>

namespace squall::harness::os {

namespace {

constexpr std::uint64_t block_bytes = 4096;
constexpr std::uint64_t reading_bytes = 64 * block_bytes;

/// Where the zeros at the end of the file begin.
std::uint64_t end_of_content(int file, std::uint64_t size) {
    std::vector<char> chunk(reading_bytes);
    while (size > 0) {
        const std::uint64_t from = (size - 1) / reading_bytes * reading_bytes;
        const ssize_t got = ::pread(file, chunk.data(), size - from, static_cast<off_t>(from));
        if (got != static_cast<ssize_t>(size - from)) {
            return size;  // Unreadable: all of it counts.
        }
        const auto last =
            std::find_if(chunk.rend() - got, chunk.rend(), [](char byte) { return byte != 0; });
        if (last != chunk.rend()) {
            return from + static_cast<std::uint64_t>(chunk.rend() - last);
        }
        size = from;
    }
    return 0;
}

std::uint64_t free_in(const std::filesystem::path& path) {
    const int file = ::open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0) {
        return 0;
    }
    std::uint64_t freed = 0;

    struct stat status {};

    if (::fstat(file, &status) == 0 && S_ISREG(status.st_mode)) {
        const auto size = static_cast<std::uint64_t>(status.st_size);
        const std::uint64_t content = end_of_content(file, size);
        const std::uint64_t from = (content + block_bytes - 1) / block_bytes * block_bytes;
        if (from < size && ::fallocate(file,
                                       FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                       static_cast<off_t>(from),
                                       static_cast<off_t>(size - from)) == 0) {
            freed = size - from;
        }
    }
    ::close(file);
    return freed;
}

}  // namespace

std::uint64_t free_trailing_zeros(const std::string& directory) {
    std::uint64_t freed = 0;
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator at(directory, error), end;
         !error && at != end;
         at.increment(error)) {
        std::error_code ignored;
        if (at->symlink_status(ignored).type() == std::filesystem::file_type::regular) {
            freed += free_in(at->path());
        }
    }
    return freed;
}

}  // namespace squall::harness::os
