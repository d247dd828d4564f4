#include "hosts/emulator/disk.hpp"

#include <algorithm>
#include <charconv>
#include <set>
#include <sys/mman.h>
#include <unistd.h>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/json.hpp"
#include "hosts/emulator/scheduler.hpp"

namespace squall::emulator {

namespace {

/// Both are limits of the protocol.
constexpr std::int64_t file_bytes_max = std::int64_t{256} << 20U;
constexpr std::size_t flat_name_max = 255;
constexpr std::size_t page_bytes = 4096;
/// So many unchanged bytes of a mapped file are written again to keep its changes together.
constexpr std::size_t joined_gap_max = 16 * page_bytes;

std::uint64_t latest_number = 0;
std::uint64_t latest_directory_id = 0;
std::uint64_t latest_sync = 0;
std::set<std::uint64_t> pending_syncs;
std::vector<Inode*> watched;
/// While the disk is loaded, an entry may come before its directory, or without it.
std::map<std::uint64_t, std::shared_ptr<Inode>> loaded_directories;

std::string escaped(std::string_view name) {
    std::string text;
    for (const char letter : name) {
        const auto byte = static_cast<unsigned char>(letter);
        if (byte > ' ' && byte < 0x7f &&
            std::string_view("\"%:@\\").find(letter) == std::string::npos) {
            text += letter;
        } else {
            text.append(byte < 0x10 ? "%0" : "%").append(to_hex(byte).substr(2));
        }
    }
    return text;
}

std::string unescaped(std::string_view text) {
    std::string name;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto byte = static_cast<unsigned char>(text[at]);
        if (byte == '%' && at + 2 < text.size()) {
            std::from_chars(&text[at + 1], &text[at + 2] + 1, byte, 16);
            at += 2;
        }
        name += static_cast<char>(byte);
    }
    return name;
}

std::shared_ptr<Inode> loaded_directory(std::uint64_t id) {
    std::shared_ptr<Inode>& directory = loaded_directories[id];
    if (directory == nullptr) {
        directory = id == 0 ? root_directory().find("data")
                            : std::make_shared<Inode>(Persistence::disk, true);
        directory->directory_id = id;
    }
    latest_directory_id = std::max(latest_directory_id, id);
    return directory;
}

void require_size(std::int64_t size) {
    if (size > file_bytes_max) {
        reach_limit("made a file of more than 256 MiB", "preallocate less");
    }
}

}  // namespace

Inode::Inode(Persistence kept, bool is_directory)
    : persistence(kept),
      directory(is_directory),
      number(++latest_number),
      mode(is_directory ? 0755 : 0644) {
    if (!directory) {
        memory_file = kernel(SYS_memfd_create, "file", MFD_CLOEXEC);
        if (memory_file < 0) {
            reach_limit("has more files than this process may open", "raise ulimit -Hn");
        }
    }
}

Inode::~Inode() {
    if (view_ != nullptr) {
        std::erase(watched, this);
        kernel(SYS_munmap, view_, file_bytes_max);
    }
    kernel(SYS_close, memory_file);
}

std::shared_ptr<Inode> Inode::find(const std::string& name) const {
    const auto found = entries.find(name);
    return found == entries.end() ? nullptr : found->second;
}

void Inode::require_writable() const {
    if (persistence == Persistence::read_only) {
        reach_limit("changed " + path() + ", but the configuration is read-only in the simulator",
                    "keep what changes in {data}");
    }
}

void Inode::begin_change() const {
    require_writable();
    if (persistence == Persistence::disk) {
        publish_mapped_stores();
    }
}

void Inode::attach(const std::string& name, std::shared_ptr<Inode> child) {
    child->parent = this;
    child->name_ = name;
    entries[name] = std::move(child);
}

std::shared_ptr<Inode> Inode::create(const std::string& name, bool is_directory) {
    begin_change();
    auto child = std::make_shared<Inode>(persistence, is_directory);
    child->directory_id = is_directory ? ++latest_directory_id : 0;
    child->modified_ = now();
    attach(name, child);
    child->tell("write", bytes_field({}));
    return child;
}

void Inode::unlink() {
    begin_change();
    tell("remove");
    const std::string name = name_;
    std::exchange(parent, nullptr)->entries.erase(name);
}

void Inode::move_to(Inode& target, const std::string& name) {
    begin_change();
    ensure(target.persistence == persistence, "a rename stays on its file system");
    if (const std::shared_ptr<Inode> replaced = target.find(name); replaced && directory) {
        replaced->unlink();
    } else if (replaced) {
        replaced->parent = nullptr;
    }
    const std::string before = flat_name();
    target.attach(name, std::move(parent->entries.extract(name_).mapped()));
    if (on_disk()) {
        tell_squall("rename", text_field("file", before) + text_field("to", flat_name()));
    }
}

void Inode::store(std::int64_t offset, std::string_view bytes) {
    require_size(offset);
    require_size(offset + std::ssize(bytes));
    ensure(
        kernel(SYS_pwrite64, memory_file, bytes.data(), bytes.size(), offset) == std::ssize(bytes),
        "memory suffices for the files");
    size = std::max(size, offset + std::ssize(bytes));
    if (view_ != nullptr) {
        published_.resize(static_cast<std::size_t>(size));
        published_.replace(static_cast<std::size_t>(offset), bytes.size(), bytes);
    }
}

void Inode::write(std::int64_t offset, std::string_view bytes) {
    begin_change();
    if (persistence == Persistence::trace && name_.starts_with("trace")) {
        // The content is not needed here, and a long run would make much of it.
        size = offset + std::ssize(bytes);
        tell_squall("trace", text_field("file", escaped(name_)) + bytes_field(bytes));
    } else if (!bytes.empty()) {
        store(offset, bytes);
        modified_ = now();
        if (on_disk()) {
            tell("write", number_field("offset", offset) + bytes_field(bytes));
        }
    }
}

void Inode::resize(std::int64_t new_size) {
    if (new_size > size) {
        write(new_size - 1, std::string(1, '\0'));
    } else if (new_size < size) {
        begin_change();
        kernel(SYS_ftruncate, memory_file, new_size);
        size = new_size;
        modified_ = now();
        published_.resize(std::min(published_.size(), static_cast<std::size_t>(size)));
        tell("truncate", number_field("size", size));
    }
}

void Inode::sync(std::int64_t begin, std::int64_t end) {
    if (!on_disk()) {
        return;
    }
    begin_change();
    // Operations directly before an asynchronous sync could still be lost in a kill, although
    // their calls have returned. Any other effect in between makes them finish first.
    tell_squall("log", bytes_field({}));
    const std::uint64_t id = *pending_syncs.insert(++latest_sync).first;
    const std::string field = number_field("id", static_cast<std::int64_t>(id));
    if (directory) {
        const std::string prefix = directory_id == 0 ? "" : std::to_string(directory_id) + ":";
        tell_squall("sync_directory", field + text_field("prefix", prefix));
    } else {
        tell("sync", field + number_field("begin", begin) + number_field("end", end));
    }
    wait_uninterrupted([id] { return !pending_syncs.contains(id); });
}

void Inode::watch_stores() {
    require_writable();
    if (view_ == nullptr && persistence == Persistence::disk) {
        const long address =
            kernel(SYS_mmap, 0, file_bytes_max, PROT_READ, MAP_SHARED, memory_file, 0);
        ensure(address > 0, "a file can be mapped");
        view_ = word_cast<const char*>(address);
        published_.assign(view_, static_cast<std::size_t>(size));
        watched.push_back(this);
    }
}

void Inode::publish_stores() {
    const std::string_view content(view_, published_.size());
    if (!on_disk() || content == published_) {
        return;
    }
    // A kill may fall between two writes, but the order of the stores is unknown. Nearby pages
    // therefore share one write. Distant ones go backwards, because headers tend to commit data.
    std::vector<std::pair<std::size_t, std::size_t>> spans;
    for (std::size_t at = 0; at < content.size(); at += page_bytes) {
        const std::string_view page = content.substr(at, page_bytes);
        if (published_.compare(at, page.size(), page) != 0) {
            published_.replace(at, page.size(), page);
            if (spans.empty() || at - spans.back().second > joined_gap_max) {
                spans.emplace_back(at, at);
            }
            spans.back().second = at + page.size();
        }
    }
    for (; !spans.empty(); spans.pop_back()) {
        const auto [begin, end] = spans.back();
        tell("write",
             number_field("offset", static_cast<std::int64_t>(begin)) +
                 bytes_field(content.substr(begin, end - begin)));
    }
}

std::string Inode::path() const {
    std::string text;
    for (const Inode* inode = this; inode->parent != nullptr; inode = inode->parent) {
        text.insert(0, "/" + inode->name_);
    }
    return std::string(tree_root) + text;
}

long Inode::status(struct stat& into) const {
    constexpr std::int64_t block_bytes = 512;
    into = {};
    into.st_dev = 1 + static_cast<dev_t>(persistence);
    into.st_ino = number;
    into.st_mode = mode | (directory ? S_IFDIR : S_IFREG);
    into.st_nlink = directory ? 2 : parent != nullptr ? 1 : 0;
    into.st_uid = user_id;
    into.st_gid = user_id;
    into.st_size = size;
    into.st_blksize = page_bytes;
    into.st_blocks = (size + block_bytes - 1) / block_bytes;
    into.st_atim = into.st_ctim = into.st_mtim =
        to_timespec(modified_ + clock_offset(CLOCK_REALTIME));
    return 0;
}

std::string Inode::flat_name() const {
    std::string name = parent->directory_id == 0 ? "" : std::to_string(parent->directory_id) + ":";
    name += escaped(name_) + (directory ? "@" + std::to_string(directory_id) : "");
    if (name.size() > flat_name_max) {
        unsupported("with a name of nearly 255 bytes");
    }
    return name;
}

void Inode::tell(std::string_view type, const std::string& fields) const {
    if (on_disk()) {
        tell_squall(type, text_field("file", flat_name()) + fields);
    }
}

Inode& root_directory() {
    static const std::shared_ptr<Inode> root = [] {
        auto made = std::make_shared<Inode>(Persistence::memory, true);
        made->attach("data", std::make_shared<Inode>(Persistence::disk, true));
        made->attach("config", std::make_shared<Inode>(Persistence::read_only, true));
        made->create("tmp", true);
        made->attach("trace", std::make_shared<Inode>(Persistence::trace, true));
        return made;
    }();
    return *root;
}

void load_disk_file(std::string_view flat_name, std::string_view bytes, std::int64_t size) {
    const std::size_t colon = flat_name.find(':');
    const std::size_t at = flat_name.find('@');
    const std::size_t begin = colon == std::string::npos ? 0 : colon + 1;
    const auto child = at == std::string::npos
                           ? std::make_shared<Inode>(Persistence::disk, false)
                           : loaded_directory(Json(flat_name.substr(at + 1)).number());
    if (!child->directory) {
        child->store(0, bytes);
        kernel(SYS_ftruncate, child->memory_file, child->size = size);
    }
    loaded_directory(begin == 0 ? 0 : Json(flat_name).number())
        ->attach(unescaped(flat_name.substr(begin, at - begin)), child);
}

void load_config_file(const std::string& name, std::string_view bytes) {
    const auto file = std::make_shared<Inode>(Persistence::read_only, false);
    file->store(0, bytes);
    root_directory().find("config")->attach(name, file);
}

void load_earlier_trace(const std::string& name) {
    root_directory().find("trace")->create(unescaped(name), false);
}

void finish_sync(std::uint64_t id) {
    pending_syncs.erase(id);
}

void publish_mapped_stores() {
    std::ranges::for_each(watched, &Inode::publish_stores);
}

}  // namespace squall::emulator
