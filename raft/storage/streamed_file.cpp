#include "raft/storage/streamed_file.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/format.h>

#include "raft/bytes.hpp"
#include "raft/crc32c.hpp"
#include "raft/limits.hpp"
#include "raft/storage/snapshot_file.hpp"

namespace squall::raft::storage {

namespace {

constexpr std::size_t trailer_bytes = sizeof(std::uint32_t);
constexpr std::size_t portion_bytes = 4 * limits::snapshot_portion_bytes;

class StreamedFile final : public SnapshotSource {
  public:
    StreamedFile(std::unique_ptr<File> file, std::string header, std::uint64_t size)
        : file_(std::move(file)), header_(std::move(header)), size_(size) {}

    /// Creates the file with its header.
    StreamedFile(const std::shared_ptr<Disk>& disk, std::string temporary, std::string header)
        : file_(disk->open(temporary, true)),
          header_(std::move(header)),
          disk_(disk),
          temporary_(std::move(temporary)) {
        file_->write(0, header_);
    }

    ~StreamedFile() override {
        try {
            if (const std::shared_ptr<Disk> disk = disk_.lock()) {
                disk->remove(temporary_);
            }
        } catch (const DiskError&) {
            return;  // The next recovery removes temporary files.
        }
    }

    StreamedFile(const StreamedFile&) = delete;
    StreamedFile& operator=(const StreamedFile&) = delete;

    [[nodiscard]] std::uint64_t size() const override { return size_; }

    [[nodiscard]] std::string read(std::uint64_t offset, std::size_t count) const override {
        const std::size_t wanted = std::min<std::uint64_t>(count, size_ - offset);
        std::string bytes = file_->read(header_.size() + offset, wanted);
        if (bytes.size() != wanted) {
            throw DiskError("a snapshot file was truncated while it was in use");
        }
        return bytes;
    }

    /// Synchronizes after every portion, so that the log's writes never wait for more than one.
    void append(std::string_view bytes) {
        const std::uint64_t portions = size_ / portion_bytes;
        file_->write(header_.size() + size_, bytes);
        size_ += bytes.size();
        if (size_ / portion_bytes != portions) {
            file_->sync_data();
        }
    }

    void seal(std::uint32_t checksum) {
        std::string trailer;
        put(trailer, checksum);
        file_->write(header_.size() + size_, trailer);
        file_->sync_data();
    }

    /// False: this is not a temporary file of `disk` with that header.
    bool rename(Disk& disk, const std::string& name, const std::string& header) const {
        if (disk_.lock().get() != &disk || header != header_) {
            return false;
        }
        disk.rename(temporary_, name);
        disk_.reset();
        disk.sync_directory();
        return true;
    }

  private:
    std::unique_ptr<File> file_;
    std::string header_;
    std::uint64_t size_ = 0;
    /// Set while the file has its temporary name. Only the log's thread renames it.
    mutable std::weak_ptr<Disk> disk_;
    std::string temporary_;
};

class StreamedSink final : public SnapshotSink {
  public:
    StreamedSink(const std::shared_ptr<Disk>& disk, const std::string& name, std::string header)
        : checksum_(crc32c(header)),
          file_(std::make_shared<StreamedFile>(disk, unique_name(name), std::move(header))) {}

    void append(std::string_view bytes) override {
        checksum_ = extend_crc32c(checksum_, bytes);
        file_->append(bytes);
    }

    [[nodiscard]] std::shared_ptr<const SnapshotSource> finish() override {
        file_->seal(checksum_);
        return std::move(file_);
    }

  private:
    /// A node can receive a snapshot while it takes its own at the same index.
    [[nodiscard]] static std::string unique_name(const std::string& name) {
        static std::atomic<std::uint64_t> count = 0;
        return fmt::format("{}.{}{}", name, ++count, temporary_suffix);
    }

    std::uint32_t checksum_;
    std::shared_ptr<StreamedFile> file_;
};

}  // namespace

std::unique_ptr<SnapshotSink> create_streamed(const std::shared_ptr<Disk>& disk,
                                              const std::string& name,
                                              std::string header) {
    return std::make_unique<StreamedSink>(disk, name, std::move(header));
}

void publish_streamed(Disk& disk,
                      const std::string& name,
                      const std::string& header,
                      const SnapshotSource& source) {
    const auto* file = dynamic_cast<const StreamedFile*>(&source);
    if (file != nullptr && file->rename(disk, name, header)) {
        return;
    }
    const std::shared_ptr<Disk> borrowed(&disk, [](Disk*) {});
    StreamedSink copy(borrowed, name, header);
    for (std::uint64_t at = 0; at < source.size(); at += portion_bytes) {
        copy.append(source.read(at, portion_bytes));
    }
    dynamic_cast<const StreamedFile&>(*copy.finish()).rename(disk, name, header);
}

bool checksum_matches(File& file) {
    const std::uint64_t size = file.size();
    if (size < trailer_bytes) {
        return false;
    }
    const std::uint64_t end = size - trailer_bytes;
    std::uint32_t checksum = 0;
    for (std::uint64_t at = 0; at < end; at += portion_bytes) {
        checksum = extend_crc32c(checksum,
                                 file.read(at, std::min<std::uint64_t>(portion_bytes, end - at)));
    }
    const std::string trailer = file.read(end, trailer_bytes);
    return ByteReader(trailer).get<std::uint32_t>() == checksum;
}

std::shared_ptr<const SnapshotSource> open_streamed(std::unique_ptr<File> file,
                                                    std::string header) {
    const std::uint64_t size = file->size() - header.size() - trailer_bytes;
    return std::make_shared<StreamedFile>(std::move(file), std::move(header), size);
}

}  // namespace squall::raft::storage
