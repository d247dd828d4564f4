#include "harness/process/node/unsynced_data.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

#include "harness/failure.hpp"
#include "harness/os/descriptor.hpp"
#include "history/random.hpp"

namespace squall::harness::process {
namespace {

namespace fs = std::filesystem;
using disk_shim::Kind;
using disk_shim::UndoRecord;

/// As the library names the list of a file.
std::string name_of_list(const std::string& file) {
    struct statx seen {};

    if (::statx(AT_FDCWD, file.c_str(), AT_SYMLINK_NOFOLLOW, disk_shim::birth_mask, &seen) != 0) {
        return "";
    }
    return fmt::format("{}-{}", seen.stx_ino, disk_shim::birth_of(seen));
}

void undo(int file, const Unsynced& change, std::uint64_t bytes_kept) {
    const std::uint64_t from = std::min<std::uint64_t>(bytes_kept, change.bytes_before.size());
    const std::string_view old = std::string_view(change.bytes_before).substr(from);
    const auto offset = static_cast<off_t>(change.offset + from);
    const std::uint64_t size = bytes_kept == 0
                                   ? change.size_before
                                   : std::max(change.size_before, change.offset + bytes_kept);
    if (::pwrite(file, old.data(), old.size(), offset) != static_cast<ssize_t>(old.size()) ||
        ::ftruncate(file, static_cast<off_t>(size)) != 0) {
        throw Failure(fmt::format("undoing what was not synced: {}", std::strerror(errno)));
    }
}

std::uint64_t undo_changes(const std::string& path,
                           const std::vector<Unsynced>& changes,
                           std::uint64_t bits) {
    const Kept kept = kept_of(changes, bits);
    if (kept.whole == changes.size()) {
        return 0;
    }
    // The program may have taken its own right to write after the last sync.
    const fs::perms rights = fs::status(path).permissions();
    fs::permissions(path, fs::perms::owner_write, fs::perm_options::add);
    const os::Descriptor file(::open(path.c_str(), O_RDWR | O_CLOEXEC));
    const int problem = errno;
    fs::permissions(path, rights);
    if (file.number() < 0) {
        throw Failure(fmt::format("{}: {}", path, std::strerror(problem)));
    }
    std::uint64_t lost = 0;
    for (std::size_t i = changes.size(); i > kept.whole; --i) {
        const std::uint64_t stays = i - 1 == kept.whole ? kept.bytes : 0;
        undo(file.number(), changes[i - 1], stays);
        lost += changes[i - 1].written - std::min(changes[i - 1].written, stays);
    }
    return lost;
}

}  // namespace

std::vector<Unsynced> unsynced_changes(const std::string& list) {
    std::vector<std::pair<std::uint64_t, Unsynced>> noted;
    std::uint64_t durable = 0;  // Up to this place of the list.
    for (std::size_t at = 0; at + sizeof(UndoRecord) <= list.size();) {
        UndoRecord record;
        std::memcpy(&record, list.data() + at, sizeof(record));
        const std::size_t begin = at + sizeof(record);
        if (record.kind == Kind::synced) {
            durable = std::max(durable, record.offset);
        } else if (record.kind == Kind::change && record.length <= list.size() - begin) {
            noted.emplace_back(at,
                               Unsynced{record.offset,
                                        record.size_before,
                                        record.written,
                                        list.substr(begin, record.length)});
        } else {
            break;
        }
        at = begin + record.length;
    }
    std::vector<Unsynced> changes;
    for (auto& [place, change] : noted) {
        if (place >= durable) {
            changes.push_back(std::move(change));
        }
    }
    return changes;
}

Kept kept_of(const std::vector<Unsynced>& changes, std::uint64_t bits) {
    const history::Stream stream(bits, "unsynced");
    // Half of the time nothing had left the memory: nobody flushes for the program.
    if (changes.empty() || stream.below(2, 0, 0) == 0) {
        return {};
    }
    Kept kept{.whole = stream.below(changes.size() + 1, 1, 0)};
    if (kept.whole < changes.size() && stream.below(2, 2, 0) == 0) {
        kept.bytes = stream.below(changes[kept.whole].written + 1, 3, 0);
    }
    return kept;
}

void drop_torn_notes(const std::string& lists) {
    for (const fs::directory_entry& entry : fs::directory_iterator(lists)) {
        std::ifstream in(entry.path(), std::ios::binary);
        const std::uintmax_t size = entry.file_size();
        std::uintmax_t whole = 0;
        UndoRecord record;
        while (in.read(reinterpret_cast<char*>(&record), sizeof(record)) &&
               whole + sizeof(record) + record.length <= size) {
            whole += sizeof(record) + record.length;
            in.seekg(static_cast<std::streamoff>(whole));
        }
        if (whole < size) {
            fs::resize_file(entry.path(), whole);
        }
    }
}

std::optional<std::uint64_t> lose_unsynced(const std::string& data,
                                           const std::string& lists,
                                           std::uint64_t bits) {
    std::map<std::string, std::string> files;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(data)) {
        if (entry.is_regular_file() && !entry.is_symlink()) {
            files.emplace(name_of_list(entry.path()), entry.path());
        }
    }
    std::vector<fs::path> known;
    std::ranges::copy(fs::directory_iterator(lists), std::back_inserter(known));
    std::ranges::sort(known);  // What is lost follows from the bits.
    std::uint64_t lost = 0;
    for (const fs::path& list : known) {
        // A file that was deleted has nothing to lose.
        if (const auto file = files.find(list.filename()); file != files.end()) {
            std::ifstream in(list, std::ios::binary);
            const std::string text{std::istreambuf_iterator<char>(in), {}};
            lost += undo_changes(file->second, unsynced_changes(text), ++bits);
        }
        fs::remove(list);
    }
    return known.empty() ? std::nullopt : std::optional(lost);
}

}  // namespace squall::harness::process
