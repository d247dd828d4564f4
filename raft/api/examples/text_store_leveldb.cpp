// The text store (text_store.cpp) with its values in LevelDB, so that they may exceed the memory.
// It has the same flags and protocol. compose.yaml runs three nodes.
#include <charconv>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <leveldb/db.h>
#include <leveldb/write_batch.h>

#include "raft/api/examples/text_service.hpp"

namespace {

using namespace squall::raft;
using api::Position;

/// Crash recovery: each batch of commands is one atomic, synced write that includes its position.
/// So the database always equals a prefix of the log, and the node resumes behind that prefix.
class LevelDbValues final : public api::examples::TextValues {
  public:
    explicit LevelDbValues(const std::string& directory) : directory_(directory) {
        leveldb::Options options;
        options.create_if_missing = true;
        // Otherwise recovery skips a damaged record, and the values silently lack its commands.
        options.paranoid_checks = true;
        leveldb::DB* opened = nullptr;
        check(leveldb::DB::Open(options, directory, &opened));
        database_.reset(opened);
        if (const auto position = read(position_key)) {
            const char* end = position->data() + position->size();
            const auto parsed = std::from_chars(position->data(), end, applied_);
            if (parsed.ec != std::errc() || parsed.ptr != end) {
                check(leveldb::Status::Corruption("the position is not a number"));
            }
        }
    }

    [[nodiscard]] Position applied() const override { return applied_; }

    void apply(const std::vector<api::Delivery>& batch) override {
        leveldb::WriteBatch write;
        for (const api::Delivery& command : batch) {
            const auto line = api::examples::parse(command.bytes);
            if (line && line->verb == "put") {
                write.Put(value_prefix + line->key, line->value);
            } else if (line && line->verb == "del") {
                write.Delete(value_prefix + line->key);
            }
        }
        write.Put(position_key, std::to_string(batch.back().position));
        leveldb::WriteOptions options;
        options.sync = true;
        check(database_->Write(options, &write));
        applied_ = batch.back().position;
    }

    [[nodiscard]] std::optional<std::string> get(const std::string& key) const override {
        return read(value_prefix + key);
    }

  private:
    static constexpr const char* position_key = "position";
    static constexpr const char* value_prefix = "value/";

    [[nodiscard]] std::optional<std::string> read(const std::string& key) const {
        leveldb::ReadOptions options;
        options.verify_checksums = true;
        std::string value;
        const leveldb::Status status = database_->Get(options, key, &value);
        if (status.IsNotFound()) {
            return std::nullopt;
        }
        check(status);
        return value;
    }

    void check(const leveldb::Status& status) const {
        if (!status.ok()) {
            throw std::runtime_error(
                directory_ + ": " + status.ToString() +
                (status.IsCorruption() ? "; replace it by that of another, stopped node" : ""));
        }
    }

    std::string directory_;
    std::unique_ptr<leveldb::DB> database_;
    Position applied_ = 0;
};

}  // namespace

int main(int count, char** arguments) {
    return api::examples::text_store_main(count, arguments, [](const std::string& directory) {
        return std::make_unique<LevelDbValues>(directory + "/leveldb");
    });
}
