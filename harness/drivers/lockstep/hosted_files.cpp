#include "harness/drivers/lockstep/hosted_files.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/drivers/lockstep/host.hpp"
#include "harness/systems/services/base64.hpp"
#include "history/assert.hpp"

namespace squall::harness::lockstep {

namespace {

constexpr std::uint64_t disk_bytes_max = std::uint64_t{256} << 20U;
constexpr std::size_t files_max = 10'000;
/// No host can use this name, because it has a slash.
constexpr const char* shortened = "/shortened";

}  // namespace

void require_room(const DiskOperation& write, std::uint64_t bytes, std::size_t files) {
    if (std::max(bytes + write.text.size(), write.number.value_or(0)) > disk_bytes_max ||
        files > files_max) {
        throw HostFailure{
            .problem = fmt::format("put more than 256 MiB or {} files on one disk", files_max),
            .remedy = "preallocate less, remove old files, or lower --time-limit or --rate"};
    }
}

void add_file_json(std::string& object,
                   const std::string& name,
                   std::string_view bytes,
                   bool sparse) {
    SQUALL_ASSERT(object.ends_with('}'));
    object.pop_back();
    object.append(object.size() > 1 ? "," : "").append(nlohmann::json(name).dump());
    if (sparse) {
        static const std::string zeros(4096, '\0');
        const std::size_t size = bytes.size();
        while (bytes.ends_with(zeros)) {
            bytes.remove_suffix(zeros.size());
        }
        object +=
            fmt::format(R"(:{{"size":{},"base64":"{}"}}}})", size, services::to_base64(bytes));
        return;
    }
    // Base64 needs no escapes, and the serializer would inspect every letter.
    object.append(":\"").append(services::to_base64(bytes)).append("\"}");
}

void refuse_missing_file(const std::string& name) {
    throw HostFailure{
        .problem = fmt::format(R"(used the file "{}", which does not exist)", quoted_line(name))};
}

HostedFiles::HostedFiles(raft::storage::Disk& disk, bool strict_names, bool unsynced_truncation)
    : disk_(disk), strict_names_(strict_names), unsynced_truncation_(unsynced_truncation) {
    for (const std::string& name : disk_.list()) {
        if (name != shortened) {
            files_[name] = disk_.open(name, false);
        }
    }
}

std::string HostedFiles::to_json(bool sparse) const {
    std::string json = "{}";
    for (const auto& [name, file] : files_) {
        add_file_json(json, name, file->read(0, file->size()), sparse);
    }
    return json;
}

FileContents HostedFiles::contents() const {
    FileContents all;
    for (const auto& [name, file] : files_) {
        all[name] = file->read(0, file->size());
    }
    return all;
}

raft::storage::File& HostedFiles::existing(const std::string& name) {
    const auto found = files_.find(name);
    if (found == files_.end()) {
        refuse_missing_file(name);
    }
    return *found->second;
}

void HostedFiles::execute(const DiskOperation& operation) {
    switch (operation.kind) {
        case DiskOperation::Kind::write:
            write(operation);
            break;
        case DiskOperation::Kind::truncate:
            truncate(operation.file, operation.number.value_or(0));
            break;
        case DiskOperation::Kind::rename:
            rename(operation.file, operation.text);
            break;
        case DiskOperation::Kind::remove:
            if (files_.erase(operation.file) > 0) {
                disk_.remove(operation.file);
                names_changed_ = true;
            }
            break;
        case DiskOperation::Kind::sync:
            existing(operation.file).sync_data();
            if (unsynced_truncation_ || (names_changed_ && !strict_names_)) {
                sync_names();
            }
            break;
        case DiskOperation::Kind::sync_directory:
            sync_names();
            break;
    }
}

void HostedFiles::write(const DiskOperation& operation) {
    std::uint64_t used = 0;
    for (const auto& [name, file] : files_) {
        used += file->size();
    }
    require_room(operation, used, files_.size());
    if (!files_.contains(operation.file)) {
        files_.emplace(operation.file, disk_.open(operation.file, true));
        names_changed_ = true;
    }
    raft::storage::File& file = existing(operation.file);
    if (!operation.text.empty()) {
        file.write(operation.number.value_or(file.size()), operation.text);
    }
}

/// The disk cannot shorten a file, so a synced copy replaces it. As with ftruncate, a power loss
/// before the next sync leaves either length.
void HostedFiles::truncate(const std::string& name, std::uint64_t size) {
    if (size >= existing(name).size()) {
        return;
    }
    std::unique_ptr<raft::storage::File> copy = disk_.open(shortened, true);
    if (size > 0) {
        copy->write(0, existing(name).read(0, size));
    }
    copy->sync_data();
    disk_.rename(shortened, name);
    files_[name] = std::move(copy);
    unsynced_truncation_ = true;
    has_truncated_ = true;
}

void HostedFiles::rename(const std::string& from, const std::string& to) {
    static_cast<void>(existing(from));
    if (from != to) {
        disk_.rename(from, to);
        files_[to] = std::move(files_.extract(from).mapped());
        names_changed_ = true;
    }
}

void HostedFiles::sync_names() {
    disk_.sync_directory();
    names_changed_ = false;
    unsynced_truncation_ = false;
}

}  // namespace squall::harness::lockstep
