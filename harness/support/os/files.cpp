#include "harness/support/os/files.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "harness/support/failure.hpp"

namespace squall::harness::os {

ScratchDirectory::ScratchDirectory(const std::string& parent, const std::string& prefix)
    : path_(parent.empty() ? (std::filesystem::temp_directory_path() / "squall-XXXXXX").string()
                           : parent + "/" + prefix + "XXXXXX") {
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
    return part_of(path, 0, std::size_t{16} << 20U);
}

std::string part_of(const std::string& path, std::size_t offset, std::size_t bytes_max) {
    std::error_code error;
    const std::size_t size = std::filesystem::file_size(path, error);
    std::string text(error || size < offset ? 0 : std::min(size - offset, bytes_max), '\0');
    std::ifstream file(path, std::ios::binary);
    file.seekg(static_cast<std::streamoff>(offset));
    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(file.gcount()));
    return text;
}

std::string tail_of(const std::string& path, std::size_t bytes_max) {
    std::error_code error;
    const std::size_t size = std::filesystem::file_size(path, error);
    return error ? "" : part_of(path, size - std::min(size, bytes_max), bytes_max);
}

std::string stat_fields(const std::string& directory) {
    std::string line;  // "ID (NAME) STATE ...", where the name may hold anything.
    std::getline(std::ifstream(directory + "/stat"), line);
    const std::size_t name_end = line.rfind(") ");
    return name_end == std::string::npos ? "" : line.substr(name_end + 2);
}

}  // namespace squall::harness::os
