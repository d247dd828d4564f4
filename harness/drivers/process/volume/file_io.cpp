#include "harness/drivers/process/volume/file_io.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "history/visible_text.hpp"

namespace squall::harness::process::volume {

void throw_error(int error, const char* call) {
    throw std::system_error(error, std::generic_category(), call);
}

std::string path_through_proc(int file) {
    return "/proc/self/fd/" + std::to_string(file);
}

struct stat status_of(int file) {
    struct stat status {};

    checked(::fstat(file, &status), "fstat");
    return status;
}

os::Descriptor open_for_changes(int directory, const std::string& name) {
    constexpr int flags = O_RDWR | O_CLOEXEC | O_NOFOLLOW;
    int file = ::openat(directory, name.c_str(), flags);

    struct stat status {};

    if (file < 0 && errno == EACCES && ::fstatat(directory, name.c_str(), &status, 0) == 0 &&
        ::fchmodat(directory, name.c_str(), S_IRUSR | S_IWUSR, 0) == 0) {
        file = ::openat(directory, name.c_str(), flags);
        ::fchmodat(directory, name.c_str(), status.st_mode & ALLPERMS, 0);
    }
    return os::Descriptor(checked(file, "open"));
}

std::string read_at(int file, ByteRange range) {
    std::string bytes(range.end - range.begin, '\0');
    const ssize_t got = ::pread(file, bytes.data(), bytes.size(), static_cast<off_t>(range.begin));
    bytes.resize(static_cast<std::size_t>(checked(got, "pread")));
    return bytes;
}

void write_at(int file, std::uint64_t offset, std::string_view bytes) {
    while (!bytes.empty()) {
        const auto written = static_cast<std::size_t>(checked(
            ::pwrite(file, bytes.data(), bytes.size(), static_cast<off_t>(offset)), "pwrite"));
        bytes.remove_prefix(written);
        offset += written;
    }
}

std::vector<ByteRange> data_ranges(int file, ByteRange range) {
    std::vector<ByteRange> ranges;
    while (range.begin < range.end) {
        const off_t data = ::lseek(file, static_cast<off_t>(range.begin), SEEK_DATA);
        if (data < 0 && errno == ENXIO) {
            break;
        }
        const off_t hole = checked(::lseek(file, checked(data, "lseek"), SEEK_HOLE), "lseek");
        range.begin = std::min(range.end, static_cast<std::uint64_t>(hole));
        if (static_cast<std::uint64_t>(data) < range.begin) {
            ranges.push_back({static_cast<std::uint64_t>(data), range.begin});
        }
    }
    return ranges;
}

std::uint64_t bytes_in_use(int file) {
    constexpr std::uint64_t step = std::uint64_t{1} << 18U;
    std::vector<ByteRange> ranges =
        data_ranges(file, {0, static_cast<std::uint64_t>(status_of(file).st_size)});
    std::ranges::reverse(ranges);
    for (ByteRange range : ranges) {
        while (range.begin < range.end) {
            const std::uint64_t from = range.end - std::min(step, range.end - range.begin);
            if (const std::size_t used =
                    read_at(file, {from, range.end}).find_last_not_of('\0') + 1) {
                return from + used;
            }
            range.end = from;
        }
    }
    return 0;
}

std::uint64_t free_trailing_zeros(const std::string& directory) {
    constexpr off_t block = 4096;
    std::uint64_t freed = 0;
    std::error_code error;
    for (std::filesystem::recursive_directory_iterator at(directory, error), end;
         !error && at != end;
         at.increment(error)) {
        try {
            if (at->is_symlink() || !at->is_regular_file()) {
                continue;
            }
            const os::Descriptor file(
                checked(::open(at->path().c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW), "open"));
            const off_t from =
                (static_cast<off_t>(bytes_in_use(file.number())) + block - 1) / block * block;
            const off_t length = status_of(file.number()).st_size - from;
            if (length > 0 &&
                ::fallocate(
                    file.number(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, from, length) == 0) {
                freed += static_cast<std::uint64_t>(length);
            }
        } catch (const std::system_error&) {
            continue;
        }
    }
    return freed;
}

void roll_back(int file, const disk::Rollback& rollback) {
    if (static_cast<std::uint64_t>(status_of(file).st_size) != rollback.size) {
        checked(::ftruncate(file, static_cast<off_t>(rollback.size)), "ftruncate");
    }
    // Neighbouring sectors go out in one call, because the controller waits for a power loss.
    constexpr std::size_t batch_bytes_max = std::size_t{1} << 20U;
    disk::Extent batch;
    for (const disk::Extent& extent : rollback.extents) {
        if (extent.offset != batch.offset + batch.bytes.size() ||
            batch.bytes.size() >= batch_bytes_max) {
            write_at(file, batch.offset, batch.bytes);
            batch = {extent.offset, {}};
        }
        batch.bytes += extent.bytes;
    }
    write_at(file, batch.offset, batch.bytes);
}

void LossReport::add(const std::string& file, const char* kind, std::vector<ByteRange> ranges) {
    constexpr std::size_t files_max = 16;
    constexpr std::size_t ranges_max = 16;
    constexpr std::size_t name_bytes_max = 200;
    history::FileLoss loss{0, history::visible_line(file.substr(0, name_bytes_max)), kind};
    auto entry = std::ranges::find_if(files, [&loss](const history::FileLoss& each) {
        return each.file == loss.file && each.kind == loss.kind;
    });
    if (entry == files.end()) {
        if (files.size() >= files_max) {
            return;
        }
        entry = files.insert(entry, std::move(loss));
    }
    ranges.insert(ranges.end(), entry->ranges.begin(), entry->ranges.end());
    entry->ranges = disk::merged(std::move(ranges));
    if (entry->ranges.size() > ranges_max) {
        entry->ranges[ranges_max - 1].end = entry->ranges.back().end;
        entry->ranges.resize(ranges_max);
    }
}

void LossReport::add(const std::string& file, const disk::Rollback& rollback) {
    for (const ByteRange& range : rollback.lost) {
        bytes += range.end - range.begin;
    }
    if (!rollback.lost.empty()) {
        add(file, "write", rollback.lost);
    }
    if (rollback.resize_lost) {
        add(file, "resize");
    }
}

}  // namespace squall::harness::process::volume
