#include "harness/drivers/process/node/data_directories.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>

#include "harness/run/record.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::process {

void DataDirectories::add(const std::string& directory) {
    DIR* opened = ::opendir(directory.c_str());
    if (opened == nullptr) {
        throw Failure(directory + ": " + std::generic_category().message(errno));
    }
    directories_.emplace_back(opened, ::closedir);
}

bool DataDirectories::look() {
    for (std::size_t i = 0; i < directories_.size() && !used_; ++i) {
        ::rewinddir(directories_[i].get());
        int entries = 0;
        // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread has this stream.
        while (entries <= 2 && ::readdir(directories_[i].get()) != nullptr) {
            ++entries;
        }
        // An empty directory has "." and "..", and one that the program has replaced has neither.
        used_ = entries != 2;
    }
    return used_;
}

std::optional<checker::Check> DataDirectories::check() const {
    if (used_ || directories_.empty()) {
        return std::nullopt;
    }
    return unused_data_check();
}

checker::Check unused_data_check() {
    return checker::Check{
        .name = std::string(no_kills_check),
        .detector = "coverage",
        .idle = true,
        .details = {"no node was killed, because the program never wrote to $SQUALL_DATA_DIR; "
                    "recovery from a crash is not tested; --faults all kills nodes anyway"}};
}

void take_backup(const std::string& directory) {
    try {
        namespace fs = std::filesystem;
        const fs::path data = fs::path(directory) / "data";
        const fs::path backup = fs::path(directory) / "backup";
        fs::remove_all(backup);
        fs::create_directory(backup);
        // As in other backups, sockets and pipes are left out.
        for (const fs::directory_entry& entry : fs::recursive_directory_iterator(data)) {
            const fs::path copy = backup / entry.path().lexically_relative(data);
            if (entry.is_symlink()) {
                fs::copy_symlink(entry, copy);
            } else if (entry.is_directory()) {
                fs::create_directory(copy, entry);
            } else if (entry.is_regular_file()) {
                fs::copy_file(entry, copy);
            }
        }
    } catch (const std::filesystem::filesystem_error& error) {
        throw Failure(std::string("cannot take a backup: ") + error.what());
    }
}

void restore_backup(const std::string& directory, const std::string& source) {
    try {
        namespace fs = std::filesystem;
        const fs::path data = fs::path(directory) / "data";
        const fs::perms permissions = fs::status(data).permissions();
        fs::remove_all(data);
        fs::rename(fs::path(source) / "backup", data);
        fs::permissions(data, permissions);
    } catch (const std::filesystem::filesystem_error& error) {
        throw Failure(std::string("cannot restore a backup: ") + error.what());
    }
}

}  // namespace squall::harness::process
