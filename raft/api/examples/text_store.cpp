// A replicated key-value store for people with nc, on a log of commands
// (docs/reference/api/commands.md). The log holds the lines that change something, as clients sent
// them. Three nodes on one machine:
//
//     nodes=127.0.0.1:8001/7001,127.0.0.1:8002/7002,127.0.0.1:8003/7003
//     text_store --id 1 --peers $nodes            # then 2 and 3, in other shells
//     echo 'put fruit apple' | nc -N 127.0.0.1 8001
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "raft/api/examples/text_service.hpp"
#include "raft/bytes.hpp"
#include "raft/storage/posix_disk.hpp"

namespace {

using namespace squall::raft;
using api::Position;

/// In memory, and saved from time to time, because the log keeps only its last commands.
class FileValues final : public api::examples::TextValues {
  public:
    /// Begins with what was saved in this directory.
    explicit FileValues(const std::string& directory) : disk_(directory) {
        if (std::ranges::count(disk_.list(), "values") == 0) {
            return;
        }
        const auto file = disk_.open("values", false);
        const std::string saved = file->read(0, file->size());
        ByteReader reader(saved);
        applied_ = reader.get<Position>();
        while (!reader.failed() && !reader.rest().empty()) {
            const std::string key(reader.get_bytes());
            values_[key] = reader.get_bytes();
        }
        if (!reader.complete()) {
            throw std::runtime_error(directory + "/values is damaged: copy it from another node");
        }
    }

    [[nodiscard]] Position applied() const override { return applied_; }

    void apply(const std::vector<api::Delivery>& batch) override {
        for (const api::Delivery& command : batch) {
            const auto line = api::examples::parse(command.bytes);
            if (line && line->verb == "put") {
                values_[line->key] = line->value;
            } else if (line && line->verb == "del") {
                values_.erase(line->key);
            }
            applied_ = command.position;
            unsaved_bytes_ += command.bytes.size();
        }
        unsaved_ += batch.size();
        constexpr api::KeepLimits kept;
        if (unsaved_ >= kept.messages / 10 || unsaved_bytes_ >= kept.bytes / 4) {
            save();
        }
    }

    [[nodiscard]] std::optional<std::string> get(const std::string& key) const override {
        const auto found = values_.find(key);
        return found == values_.end() ? std::nullopt : std::optional(found->second);
    }

  private:
    void save() {
        std::string bytes;
        put(bytes, applied_);
        for (const auto& [key, value] : values_) {
            put_bytes(bytes, key);
            put_bytes(bytes, value);
        }
        const auto file = disk_.open("values.new", true);
        file->write(0, bytes);
        file->sync_data();
        disk_.rename("values.new", "values");
        disk_.sync_directory();
        unsaved_ = 0;
        unsaved_bytes_ = 0;
    }

    storage::PosixDisk disk_;
    std::size_t unsaved_ = 0;
    std::size_t unsaved_bytes_ = 0;
    Position applied_ = 0;
    std::map<std::string, std::string> values_;
};

}  // namespace

int main(int count, char** arguments) {
    return api::examples::text_store_main(count, arguments, [](const std::string& directory) {
        return std::make_unique<FileValues>(directory + "/values");
    });
}
