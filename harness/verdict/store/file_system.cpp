#include "harness/verdict/store/file_system.hpp"

#include <array>
#include <filesystem>
#include <sys/vfs.h>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::store {

std::string_view shared_file_system(std::int64_t type) {
    // man 2 statfs; those below are in no header.
    constexpr std::array<std::pair<std::uint32_t, std::string_view>, 10> known{{
        {0x6969, "NFS"},
        {0x517B, "SMB"},
        {0xFF534D42, "SMB"},
        {0xFE534D42, "SMB"},
        {0x5346414F, "AFS"},
        {0x73757245, "Coda"},
        {0x00C36400, "Ceph"},
        {0x0BD00BD0, "Lustre"},
        {0x47504653, "GPFS"},
        {0x19830326, "BeeGFS"},
    }};
    for (const auto& [number, name] : known) {
        if (number == static_cast<std::uint32_t>(type)) {
            return name;
        }
    }
    return {};
}

void require_local(const std::string& path) {
    std::error_code error;
    std::filesystem::path folder = std::filesystem::absolute(path, error);
    while (!std::filesystem::exists(folder, error) && folder.has_relative_path()) {
        folder = folder.parent_path();
    }

    struct statfs status {};

    if (::statfs(folder.c_str(), &status) != 0) {
        return;  // Opening the file says more.
    }
    if (const std::string_view name = shared_file_system(status.f_type); !name.empty()) {
        throw Failure(
            fmt::format("{}: is on {}, where SQLite loses results, because other machines do not "
                        "see its locks; "
                        "name a file on a local disk with --store",
                        path,
                        name));
    }
}

}  // namespace squall::harness::store
