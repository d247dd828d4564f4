// The undo list of one file, which the preloaded library writes and Squall reads: a header, then
// records. A list is named after the file's inode and birth time, because inodes are reused.
#pragma once

#include <cstddef>
#include <cstdint>
#include <sys/stat.h>

namespace squall::harness::process::disk_shim {

/// The folder whose files are watched, and the one that the lists are in.
inline constexpr const char* folder_variable = "SQUALL_DISK_FOLDER";
inline constexpr const char* lists_variable = "SQUALL_DISK_LISTS";

/// The unused sixth argument of the library's own sync calls. Squall is notified of all others.
inline constexpr std::uint32_t own_call = 0x73716c6c;

/// A file whose stamp differs from the one in its list was changed past the library.
struct Stamp {
    std::uint64_t size = 0;
    std::uint64_t modified_ns = 0;
    friend bool operator==(const Stamp&, const Stamp&) = default;
};

struct ListHeader {
    // The records of unsynced changes, as offsets after the header.
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::uint64_t epoch = 0;  ///< Grows when the offsets restart from 0.
    Stamp stamp{};
    bool changing = false;  ///< A change is under way, so the stamp is outdated.
    bool unobserved = false;

    void clear() {
        begin = end = 0;
        ++epoch;
    }

    /// Compares with the file. An empty file was just created or opened with O_TRUNC, which counts
    /// as durable.
    void notice(const Stamp& now) {
        if (!changing && now != stamp && now.size == 0) {
            clear();
        } else if (!changing && now != stamp) {
            unobserved = true;
        }
        stamp = now;
    }
};

enum class Kind : std::uint64_t { write, durable_write, resize };

/// It is written before the change. `length` bytes follow: the previous content, from the sector
/// with `offset` on.
struct UndoRecord {
    Kind kind = Kind::write;
    std::uint64_t offset = 0;  ///< Of a resize: the new size.
    std::uint64_t count = 0;
    std::uint64_t size_before = 0;
    std::uint64_t length = 0;
};

/// The fields that the functions below read.
inline constexpr unsigned status_mask =
    STATX_TYPE | STATX_SIZE | STATX_INO | STATX_MTIME | STATX_BTIME;

inline std::uint64_t nanoseconds_of(const statx_timestamp& time) {
    constexpr std::uint64_t second = 1'000'000'000;
    return static_cast<std::uint64_t>(time.tv_sec) * second + time.tv_nsec;
}

/// 0 on file systems that do not know it.
inline std::uint64_t birth_of(const struct statx& seen) {
    return (seen.stx_mask & STATX_BTIME) == 0 ? 0 : nanoseconds_of(seen.stx_btime);
}

inline Stamp stamp_of(const struct statx& seen) {
    return {seen.stx_size, nanoseconds_of(seen.stx_mtime)};
}

}  // namespace squall::harness::process::disk_shim
