// The tree under /squall. Its directory `data` is the node's disk: each change there also becomes
// an effect, and Squall's crash model decides what the next incarnation finds. `config` is
// read-only, writes to `trace` go to Squall, and the rest is lost with the process. Contents live
// in memory files, so that the kernel can map them.
//
// The protocol has one flat directory. There, a subdirectory is an empty file "NAME@ID", and its
// entries are "ID:NAME", so that renaming it is one atomic operation.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <sys/stat.h>
#include <vector>

#include "hosts/emulator/channel.hpp"

namespace squall::emulator {

inline constexpr std::string_view tree_root = "/squall";

enum class Persistence : std::uint8_t { memory, disk, read_only, trace };

class Inode : public std::enable_shared_from_this<Inode> {
  public:
    Inode(Persistence kept, bool is_directory);
    ~Inode();
    Inode(const Inode&) = delete;
    Inode& operator=(const Inode&) = delete;

    /// Returns null if the directory has no such entry.
    [[nodiscard]] std::shared_ptr<Inode> find(const std::string& name) const;
    std::shared_ptr<Inode> create(const std::string& name, bool is_directory);
    /// Adds an entry that the disk already has, or never gets.
    void attach(const std::string& name, std::shared_ptr<Inode> child);

    void unlink();
    /// Replaces any entry of that name.
    void move_to(Inode& target, const std::string& name);

    void write(std::int64_t offset, std::string_view bytes);
    /// The same without an effect.
    void store(std::int64_t offset, std::string_view bytes);
    void resize(std::int64_t new_size);
    /// Suspends the calling thread until the disk has finished. A range that is not empty limits
    /// the sync to those bytes, as for a synchronous write.
    void sync(std::int64_t begin = 0, std::int64_t end = 0);

    /// The program can now change the content without a call.
    void watch_stores();
    void publish_stores();

    [[nodiscard]] std::string path() const;
    long status(struct stat& into) const;

    const Persistence persistence;
    const bool directory;
    const std::uint64_t number;
    long memory_file = -1;
    std::int64_t size = 0;
    mode_t mode;
    Inode* parent = nullptr;  ///< Null for the root, and once it is unlinked.
    std::map<std::string, std::shared_ptr<Inode>> entries;
    std::uint64_t directory_id = 0;

  private:
    /// Earlier stores to mapped files must reach the disk first, because a kill cannot lose them.
    void begin_change() const;

    [[nodiscard]] bool on_disk() const {
        return persistence == Persistence::disk && parent != nullptr;
    }

    void require_writable() const;
    [[nodiscard]] std::string flat_name() const;
    void tell(std::string_view type, const std::string& fields = {}) const;

    std::string name_;
    Nanos modified_ = 0;
    const char* view_ = nullptr;  ///< Only while stores are watched.
    std::string published_;       ///< Then, the content that Squall knows.
};

[[nodiscard]] Inode& root_directory();

/// Zeros follow the bytes up to `size`.
void load_disk_file(std::string_view flat_name, std::string_view bytes, std::int64_t size);
void load_config_file(const std::string& name, std::string_view bytes);
/// A program numbers its trace by those that exist, but never reads them.
void load_earlier_trace(const std::string& name);
void finish_sync(std::uint64_t id);

/// Turns the stores to all mapped files into writes.
void publish_mapped_stores();

}  // namespace squall::emulator
