#include "harness/support/os/own_program.hpp"

#include <filesystem>
#include <string_view>
#include <system_error>

namespace squall::harness::os {

namespace fs = std::filesystem;

std::string own_program() {
    constexpr std::string_view gone = " (deleted)";
    std::error_code error;
    std::string path = fs::read_symlink("/proc/self/exe", error).string();
    if (path.ends_with(gone)) {
        path.resize(path.size() - gone.size());
    }
    return fs::exists(path, error) ? path : "/proc/self/exe";
}

std::string beside_own_program(const std::string& name) {
    return (fs::path(own_program()).parent_path() / name).string();
}

std::string in_own_installation(const std::string& path) {
    return (fs::path(own_program()).parent_path().parent_path() / path).string();
}

std::string shipped_folder(const std::string& name, const std::string& in_checkout) {
    std::error_code ignored;
    const fs::path installed = in_own_installation("share/squall/" + name);
    if (fs::is_directory(installed, ignored)) {
        return installed.string();
    }
    for (fs::path above = fs::path(own_program()).parent_path(); above.has_relative_path();
         above = above.parent_path()) {
        // A build directory has folders of the same names.
        if (fs::exists(above / "CMakeLists.txt", ignored) &&
            fs::is_directory(above / in_checkout, ignored)) {
            return (above / in_checkout).string();
        }
    }
    return {};
}

}  // namespace squall::harness::os
