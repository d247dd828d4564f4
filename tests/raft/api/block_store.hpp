// A streaming state machine whose state can be made large with small commands.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "raft/crc32c.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::raft::api {

/// "grow" appends a block of pseudo-random bytes; every command is counted. The query "digest"
/// reads all blocks, and any other returns the count. Copies share the blocks.
class BlockStore : public replica::StreamingStateMachine {
  public:
    /// With the allocator's header, a block fills whole pages.
    static constexpr std::size_t block_bytes = (std::size_t{256} << 10U) - 64;

    std::optional<replica::Outcome> apply(std::string_view command) override {
        if (command == "grow") {
            std::mt19937_64 random(blocks_.size());
            std::string block;
            block.reserve(block_bytes);
            while (block.size() < block_bytes) {
                put(block, std::uint64_t{random()});
            }
            blocks_.push_back(std::make_shared<const std::string>(std::move(block)));
        }
        return replica::Outcome{true, std::to_string(++count_)};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        if (question != "digest") {
            return std::to_string(count_);
        }
        std::uint32_t digest = 0;
        for (const auto& block : blocks_) {
            digest = extend_crc32c(digest, *block);
        }
        return std::to_string(blocks_.size()) + ":" + std::to_string(digest);
    }

    void save(std::ostream& out) const override {
        out << count_ << ' ' << blocks_.size() << ' ';
        for (const auto& block : blocks_) {
            out << *block;
        }
    }

    [[nodiscard]] bool load(std::istream& in) override {
        std::size_t blocks = 0;
        (in >> count_ >> blocks).ignore();
        blocks_.clear();
        while (in && blocks_.size() < blocks) {
            std::string block(block_bytes, '\0');
            in.read(block.data(), block_bytes);
            blocks_.push_back(std::make_shared<const std::string>(std::move(block)));
        }
        return in && in.peek() == std::istream::traits_type::eof();
    }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        return std::make_unique<BlockStore>(*this);
    }

  private:
    std::uint64_t count_ = 0;
    std::vector<std::shared_ptr<const std::string>> blocks_;
};

}  // namespace squall::raft::api
