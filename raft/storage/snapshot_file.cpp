#include "raft/storage/snapshot_file.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/limits.hpp"
#include "raft/membership.hpp"
#include "raft/storage/storage.hpp"
#include "raft/storage/streamed_file.hpp"

namespace squall::raft::storage {

namespace {

constexpr std::uint64_t snapshot_magic = 0x313050414E534C53;  // "SLSNAP01"
/// As the first, with the whole membership in the place of a list of voters.
constexpr std::uint64_t snapshot_magic_2 = 0x323050414E534C53;  // "SLSNAP02"
/// As the second. The data is not loaded into memory.
constexpr std::string_view streamed_magic = "SLSNAP03";
constexpr std::string_view magic_of_all_versions = "SLSNAP";
constexpr std::size_t checksum_bytes = 4;

/// Everything before the data.
std::string encode_preamble(const Snapshot& snapshot) {
    std::string out;
    const bool changed = snapshot.members.level > first_level;
    put(out, changed ? snapshot_magic_2 : snapshot_magic);
    put(out, snapshot.last.term);
    put(out, snapshot.last.index);
    if (changed) {
        put(out, snapshot.members);
        return out;
    }
    put(out, static_cast<std::uint32_t>(snapshot.members.voters.size()));
    for (const NodeId voter : snapshot.members.voters) {
        put(out, voter);
    }
    return out;
}

std::optional<Snapshot> decode(std::string_view body) {
    ByteReader reader(body);
    const auto magic = reader.get<std::uint64_t>();
    Snapshot snapshot;
    snapshot.last.term = reader.get<std::uint64_t>();
    snapshot.last.index = reader.get<std::uint64_t>();
    if (magic == snapshot_magic_2) {
        snapshot.members = get_membership(reader);
    } else {
        const auto voters = reader.get<std::uint32_t>();
        for (std::uint32_t i = 0; i < voters && !reader.failed(); ++i) {
            snapshot.members.voters.push_back(reader.get<std::uint32_t>());
        }
    }
    if (reader.failed() || (magic != snapshot_magic && magic != snapshot_magic_2)) {
        return std::nullopt;
    }
    snapshot.data = std::make_shared<const std::string>(reader.rest());
    return snapshot;
}

std::string streamed_header(LogId last, const Membership& members) {
    std::string out(streamed_magic);
    put(out, last.term);
    put(out, last.index);
    put(out, members);
    return out;
}

Snapshot load_streamed(std::unique_ptr<File> file, LogId last) {
    const std::string name = snapshot_name(last);
    const std::uint64_t end = file->size() - checksum_bytes;
    if (!checksum_matches(*file)) {
        throw Corruption(fmt::format("{} at offset {}: the checksum does not match", name, end));
    }
    std::string header = file->read(0, std::min<std::uint64_t>(end, limits::mib(1)));
    ByteReader reader(header);
    static_cast<void>(reader.get<std::uint64_t>());  // The magic.
    const LogId found{reader.get<std::uint64_t>(), reader.get<std::uint64_t>()};
    Membership members = get_membership(reader);
    if (reader.failed() || found != last) {
        throw Corruption(name + " at offset 0: not the snapshot that its name says");
    }
    header.resize(header.size() - reader.rest().size());
    header.shrink_to_fit();
    return streamed_snapshot(
        last, std::move(members), open_streamed(std::move(file), std::move(header)));
}

}  // namespace

std::unique_ptr<SnapshotSink> open_snapshot_sink(const std::shared_ptr<Disk>& disk,
                                                 LogId last,
                                                 const Membership& members) {
    return create_streamed(disk, snapshot_name(last), streamed_header(last, members));
}

std::string snapshot_name(LogId last) {
    return fmt::format("snap-{:016x}-{:016x}", last.term, last.index);
}

bool is_snapshot_name(std::string_view name) {
    return name.starts_with("snap-");
}

void store_snapshot(Disk& disk, const Snapshot& snapshot, std::size_t portion) {
    const std::string name = snapshot_name(snapshot.last);
    if (snapshot.stream) {
        publish_streamed(
            disk, name, streamed_header(snapshot.last, snapshot.members), *snapshot.stream);
        return;
    }
    const std::string temporary = name + std::string(temporary_suffix);
    std::string bytes = encode_preamble(snapshot);
    bytes += *snapshot.data;
    put(bytes, crc32c(bytes));
    {
        const std::unique_ptr<File> file = disk.open(temporary, true);
        std::size_t at = 0;
        do {
            const std::string_view part = std::string_view(bytes).substr(at, portion);
            file->write(at, part);
            file->sync_data();
            at += part.size();
        } while (at < bytes.size());
    }
    disk.rename(temporary, name);
    disk.sync_directory();
}

Snapshot load_snapshot(Disk& disk, LogId last) {
    const std::string name = snapshot_name(last);
    const std::vector<std::string> names = disk.list();
    if (!std::binary_search(names.begin(), names.end(), name)) {
        throw Corruption(name + ": the log names this snapshot, but it is missing");
    }
    std::unique_ptr<File> file = disk.open(name, false);
    if (file->read(0, streamed_magic.size()) == streamed_magic) {
        return load_streamed(std::move(file), last);
    }
    const std::string bytes = file->read(0, file->size());
    if (bytes.size() < checksum_bytes) {
        throw Corruption(name + " at offset 0: too short for a snapshot");
    }
    const std::string_view body = std::string_view(bytes).substr(0, bytes.size() - checksum_bytes);
    ByteReader trailer(std::string_view(bytes).substr(body.size()));
    if (trailer.get<std::uint32_t>() != crc32c(body)) {
        throw Corruption(
            fmt::format("{} at offset {}: the checksum does not match", name, body.size()));
    }
    std::optional<Snapshot> snapshot = decode(body);
    if (!snapshot && body.starts_with(magic_of_all_versions)) {
        throw LaterVersion(name + " is of another version");  // What it says is as it was written.
    }
    if (!snapshot || snapshot->last != last) {
        throw Corruption(name + " at offset 0: not the snapshot that its name says");
    }
    return std::move(*snapshot);
}

}  // namespace squall::raft::storage
