#include "harness/drivers/process/volume/corruption.hpp"

#include <fcntl.h>
#include <filesystem>
#include <iterator>
#include <map>
#include <unistd.h>

namespace squall::harness::process::volume {

bool corrupt(const std::string& directory,
             Damage damage,
             std::uint64_t bits,
             LossReport& report,
             bool any_file) {
    std::map<std::string, std::uint64_t> used;  // Ordered, so that `bits` alone decides.
    std::uint64_t total = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
        if (entry.is_regular_file() && !entry.is_symlink()) {
            total += used[entry.path()] =
                bytes_in_use(open_for_changes(AT_FDCWD, entry.path()).number());
        }
    }
    if (total == 0) {
        return false;
    }
    std::erase_if(used, [](const auto& entry) { return entry.second == 0; });
    std::uint64_t at = (bits >> 3U) % total;
    auto chosen = used.begin();
    if (any_file) {
        std::advance(chosen, static_cast<std::ptrdiff_t>((bits >> 3U) % used.size()));
        at = (bits >> 3U) / used.size() % chosen->second;
    }
    for (; at >= chosen->second; ++chosen) {
        at -= chosen->second;
    }
    const os::Descriptor file = open_for_changes(AT_FDCWD, chosen->first);
    const std::string name = chosen->first.substr(directory.size() + 1);
    if (damage == Damage::truncation) {
        checked(::ftruncate(file.number(), static_cast<off_t>(at)), "ftruncate");
        report.add(name, "truncation", {{at, chosen->second}});
        return true;
    }
    std::string byte = read_at(file.number(), {at, at + 1});
    byte[0] = static_cast<char>(byte[0] ^ (1 << (bits % 8)));
    write_at(file.number(), at, byte);
    report.add(name, "bit-flip", {{at, at + 1}});
    return true;
}

}  // namespace squall::harness::process::volume
