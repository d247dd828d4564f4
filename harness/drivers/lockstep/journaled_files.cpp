#include "harness/drivers/lockstep/journaled_files.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace squall::harness::lockstep {

JournaledFiles::JournaledFiles(sim::VirtualDisk& device,
                               bool strict_names,
                               std::uint64_t seed,
                               bool nested)
    : device_(device),
      journal_({.strict_names = strict_names, .ordered_journal = true}),
      tears_(seed, "torn-writes"),
      nested_(nested) {
    device_.hold(*this);
}

std::string JournaledFiles::to_json(bool sparse) const {
    std::string json = "{}";
    for (const auto& [name, id] : names_) {
        add_file_json(json, name, files_.at(id).bytes, sparse);
    }
    return json;
}

FileContents JournaledFiles::contents() const {
    FileContents all;
    for (const auto& [name, id] : names_) {
        all[name] = files_.at(id).bytes;
    }
    return all;
}

void JournaledFiles::execute(const DiskOperation& operation) {
    using Call = sim::DiskCall::Kind;
    const auto size = [&] {
        if (!sizes_.contains(operation.file)) {
            refuse_missing_file(operation.file);
        }
        return sizes_.at(operation.file);
    };
    switch (operation.kind) {
        case DiskOperation::Kind::write:
            submit_write(operation);
            break;
        case DiskOperation::Kind::truncate:
            if (operation.number.value_or(0) < size()) {
                submit(operation, Call::allocate);
                sizes_[operation.file] = operation.number.value_or(0);
            }
            break;
        case DiskOperation::Kind::rename:
            if (const std::uint64_t moved = size(); operation.file != operation.text) {
                submit(operation, Call::rename);
                sizes_.erase(operation.file);
                sizes_[operation.text] = moved;
            }
            break;
        case DiskOperation::Kind::remove:
            if (sizes_.contains(operation.file)) {
                submit(operation, Call::directory_change);
                sizes_.erase(operation.file);
            }
            break;
        case DiskOperation::Kind::sync:
            size();
            submit(operation, Call::sync);
            break;
        case DiskOperation::Kind::sync_directory:
            submit(operation, Call::directory_sync);
            break;
    }
}

void JournaledFiles::submit(DiskOperation operation, sim::DiskCall::Kind kind, bool needs_room) {
    device_.perform(
        kind, needs_room, kind == sim::DiskCall::Kind::rename ? operation.text : operation.file);
    pending_.push_back(std::move(operation));
}

void JournaledFiles::submit_write(const DiskOperation& operation) {
    std::uint64_t used = 0;
    for (const auto& [name, size] : sizes_) {
        used += size;
    }
    require_room(operation, used, sizes_.size());
    if (!sizes_.contains(operation.file)) {
        submit(
            {operation.kind, operation.file, {}, {}}, sim::DiskCall::Kind::directory_change, true);
    }
    std::uint64_t& size = sizes_[operation.file];
    if (!operation.text.empty()) {
        const std::uint64_t end = operation.number.value_or(size) + operation.text.size();
        submit(operation, sim::DiskCall::Kind::write, end > size);
        size = std::max(size, end);
    }
}

void JournaledFiles::settle(std::size_t calls) {
    for (std::size_t i = 0; i < std::min(calls, pending_.size()); ++i) {
        apply(pending_[i]);
    }
    if (calls < pending_.size()) {
        read_sizes();
    }
    pending_.clear();
    release_files();
}

void JournaledFiles::apply(const DiskOperation& operation) {
    const disk::InodeId id = find(operation.file);
    const disk::Entry entry = entry_of(operation.file);
    switch (operation.kind) {
        case DiskOperation::Kind::write:
            if (id == 0) {
                files_.try_emplace(++latest_inode_);
                change_names({{entry, 0, latest_inode_}});
            } else {
                // Two parts let a power loss tear the write inside a sector.
                File& file = files_.at(id);
                const std::string_view bytes = operation.text;
                const std::uint64_t offset = operation.number.value_or(file.bytes.size());
                // Growing in two steps would copy a preallocated file.
                file.bytes.reserve(offset + bytes.size());
                const std::size_t tear = tears_.below(bytes.size(), id, journal_.stamp());
                write(file, offset, bytes.substr(0, tear));
                write(file, offset + tear, bytes.substr(tear));
            }
            break;
        case DiskOperation::Kind::truncate:
            truncate(files_.at(id), operation.number.value_or(0));
            break;
        case DiskOperation::Kind::rename:
            change_names({{entry, id, 0}, {entry_of(operation.text), find(operation.text), id}});
            break;
        case DiskOperation::Kind::remove:
            change_names({{entry, id, 0}});
            break;
        case DiskOperation::Kind::sync:
            journal_.sync_file(files_.at(id).unsynced, operation.scope);
            break;
        case DiskOperation::Kind::sync_directory:
            journal_.sync_directory(entry.directory);
            break;
    }
}

void JournaledFiles::write(File& file, std::uint64_t offset, std::string_view bytes) {
    const disk::ByteRange range{offset, offset + bytes.size()};
    file.bytes.resize(std::max<std::size_t>(file.bytes.size(), range.end));
    file.unsynced.write_pages(
        range, std::string_view(file.bytes).substr(disk::pages_of(range).begin), journal_.stamp());
    file.bytes.replace(offset, bytes.size(), bytes);
}

void JournaledFiles::truncate(File& file, std::uint64_t size) {
    const std::uint64_t from = disk::sectors_of({size, size}).begin;
    file.unsynced.resize(
        size, std::array{disk::Extent{from, file.bytes.substr(from)}}, journal_.add_entry());
    file.bytes.resize(size);
}

void JournaledFiles::change_names(const std::vector<disk::Rebinding>& rebindings) {
    const auto& [entry, from, to] = rebindings.front();
    const bool unlinks_directory =
        nested_ && from != 0 && entry.name.find('@') != std::string::npos;
    const disk::Position at = journal_.add_names(rebindings, unlinks_directory);
    if (const disk::InodeId named = rebindings.back().to; named != 0) {
        files_.at(named).unsynced.touch(at);
    }
    rebind(rebindings);
}

void JournaledFiles::rebind(const std::vector<disk::Rebinding>& rebindings) {
    for (const auto& [entry, from, to] : rebindings) {
        if (from != 0) {
            names_.erase(entry.name);
            files_.at(from).linked = false;
        }
    }
    for (const auto& [entry, from, to] : rebindings) {
        if (to != 0) {
            names_[entry.name] = to;
            files_.at(to).linked = true;
        }
    }
}

void JournaledFiles::release_files() {
    for (const disk::InodeId id : journal_.take_released()) {
        if (files_.contains(id) && !files_.at(id).linked && !journal_.names().refers_to(id)) {
            files_.erase(id);
        }
    }
}

void JournaledFiles::read_sizes() {
    sizes_.clear();
    for (const auto& [name, id] : names_) {
        sizes_[name] = files_.at(id).bytes.size();
    }
}

disk::InodeId JournaledFiles::find(const std::string& name) const {
    const auto found = names_.find(name);
    return found == names_.end() ? 0 : found->second;
}

disk::Entry JournaledFiles::entry_of(const std::string& name) const {
    constexpr disk::InodeId above_all_files = disk::InodeId{1} << 48U;
    disk::InodeId parent = 0;
    if (const std::size_t colon = name.find(':'); nested_ && colon != std::string::npos) {
        std::from_chars(name.data(), &name[colon], parent);
    }
    return {parent == 0 ? directory : above_all_files + parent, name};
}

raft::storage::CrashLosses JournaledFiles::lose_power(std::uint64_t bits) {
    const std::optional<disk::Position> cut = journal_.cut(disk::draw_fate(bits, 0));
    const disk::UnsyncedNames::Loss names = journal_.lose(disk::draw_fate(bits, 0));
    rebind(names.undo);
    release_files();
    raft::storage::CrashLosses losses{.directory_changes = names.calls};
    for (auto& [id, file] : files_) {
        const disk::Rollback rollback = file.unsynced.lose(disk::draw_fate(bits, id), cut);
        rollback.apply_to(file.bytes);
        for (const disk::ByteRange& range : rollback.lost) {
            losses.bytes += range.end - range.begin;
        }
        losses.directory_changes += rollback.resize_lost ? 1 : 0;
    }
    read_sizes();
    return losses;
}

bool JournaledFiles::corrupt(std::uint64_t bits, bool truncates, bool any_file) {
    std::vector<std::pair<File*, std::uint64_t>> used;
    std::uint64_t total = 0;
    for (const auto& [name, id] : names_) {
        if (const std::uint64_t size = files_.at(id).bytes.find_last_not_of('\0') + 1; size > 0) {
            total += used.emplace_back(&files_.at(id), size).second;
        }
    }
    if (total == 0) {
        return false;
    }
    std::size_t chosen = any_file ? (bits >> 3U) % used.size() : 0;
    std::uint64_t at =
        any_file ? (bits >> 3U) / used.size() % used[chosen].second : (bits >> 3U) % total;
    for (; at >= used[chosen].second; ++chosen) {
        at -= used[chosen].second;
    }
    File& file = *used[chosen].first;
    if (truncates) {
        truncate(file, at);
        journal_.sync_file(file.unsynced, {});
        read_sizes();
    } else {
        char& byte = file.bytes.at(at);
        byte = static_cast<char>(static_cast<unsigned char>(byte) ^ (1U << (bits % 8)));
    }
    return true;
}

}  // namespace squall::harness::lockstep
