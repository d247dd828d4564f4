#include "harness/support/os/find_program.hpp"

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <unistd.h>
#include <vector>

#include "harness/support/os/own_program.hpp"

namespace squall::harness::os {

std::string find_program(const std::string& name, const std::string& directory) {
    namespace fs = std::filesystem;
    std::vector<fs::path> candidates{fs::absolute(directory) / name};
    const char* path = std::getenv("PATH");
    if (name.find('/') == std::string::npos && path != nullptr) {
        std::istringstream folders(path);
        for (std::string folder; std::getline(folders, folder, ':');) {
            candidates.push_back(fs::absolute(folder.empty() ? "." : folder) / name);
        }
    }
    std::error_code ignored;
    for (const fs::path& candidate : candidates) {
        if (fs::is_regular_file(candidate, ignored) && ::access(candidate.c_str(), X_OK) == 0) {
            return candidate.lexically_normal().string();
        }
    }
    return "";
}

std::string find_program_or_own(const std::string& name, const std::string& directory) {
    const std::string found = find_program(name, directory);
    return found.empty() ? find_program(name, std::filesystem::path(own_program()).parent_path())
                         : found;
}

}  // namespace squall::harness::os
