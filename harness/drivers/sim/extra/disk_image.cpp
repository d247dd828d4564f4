#include "harness/drivers/sim/extra/disk_image.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

namespace squall::harness::sim {

void load_image(raft::storage::MemoryDisk& disk, const DiskImage& image) {
    for (const auto& [name, bytes] : image) {
        static_cast<void>(disk.open(name, true));
        disk.set_contents(name, bytes);
    }
    disk.sync_directory();
}

DiskImage image_of(raft::storage::MemoryDisk& disk) {
    DiskImage image;
    for (const std::string& name : disk.list()) {
        image.emplace(name, disk.contents(name));
    }
    return image;
}

/// Below cluster version 3, the loss of the id cannot be detected.
std::string damage_image(DiskImage& image, Draws& draws) {
    const auto file =
        std::next(image.begin(), static_cast<std::ptrdiff_t>(draws.between(0, image.size() - 1)));
    const std::string name = file->first;
    std::string& bytes = file->second;

    const std::size_t used = bytes.find_last_not_of('\0') + 1;
    if (used == 0) {
        image.erase(file);
        return "the loss of " + name;
    }
    const std::size_t at = draws.between(
        0,
        std::min<std::size_t>(
            used - 1,
            draws.one_of(std::array{std::size_t{11}, std::size_t{90}, used, used, used})));
    const std::size_t sector = at - at % raft::storage::sector_bytes;
    const std::uint64_t kind = draws.between(0, 7);
    if (kind == 0 && name != "disk-id") {
        image.erase(file);
        return "the loss of " + name;
    }
    if (kind == 1) {
        bytes.resize(at);
        return "the truncation of " + name;
    }
    if (kind == 6) {
        std::ranges::fill(bytes, '\0');
        return "the erasure of " + name;
    }
    if (kind == 7) {
        std::fill_n(bytes.begin(), std::min<std::size_t>(used, 16), '?');
        return "garbage at the start of " + name;
    }
    if (kind <= 3 && sector + 2 * raft::storage::sector_bytes < used) {
        bytes.replace(sector, raft::storage::sector_bytes, raft::storage::sector_bytes, '\0');
        return fmt::format("a zeroed sector at offset {} of {}", sector, name);
    }
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << draws.between(0, 7)));
    return fmt::format("a flipped bit at offset {} of {}", at, name);
}

}  // namespace squall::harness::sim
