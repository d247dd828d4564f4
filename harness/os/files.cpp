#include "harness/os/files.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "harness/failure.hpp"

namespace squall::harness::os {

ScratchDirectory::ScratchDirectory(const std::string& parent)
    : path_(parent.empty() ? (std::filesystem::temp_directory_path() / "squall-XXXXXX").string()
                           : parent + "/trial-XXXXXX") {
    if (::mkdtemp(path_.data()) == nullptr) {
        throw Failure("cannot create the directory " + path_ + ": " +
                      std::generic_category().message(errno));
    }
}

ScratchDirectory::~ScratchDirectory() {
    if (std::error_code ignored; !path_.empty()) {
        std::filesystem::remove_all(path_, ignored);
    }
}

std::string content_of(const std::string& path) {
    constexpr std::uintmax_t bytes_max = std::uintmax_t{16} << 20U;
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    std::string text(error ? 0 : std::min(size, bytes_max), '\0');
    std::ifstream file(path, std::ios::binary);
    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(file.gcount()));
    return text;
}

}  // namespace squall::harness::os
