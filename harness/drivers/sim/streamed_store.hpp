// The parts with which a simulated node streams its snapshots (Plan::streamed_snapshots).
#pragma once

#include <istream>
#include <memory>
#include <ostream>
#include <string>
#include <utility>

#include "raft/replica/streaming_state_machine.hpp"
#include "raft/snapshot_stream.hpp"

namespace squall::harness::sim {

class StreamedStore final : public raft::replica::StreamingStateMachine {
  public:
    /// `inner` must implement `copy`.
    explicit StreamedStore(std::unique_ptr<StateMachine> inner) : inner_(std::move(inner)) {}

    std::optional<raft::replica::Outcome> apply(std::string_view command) override {
        return inner_->apply(command);
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override {
        return inner_->query(question);
    }

    void save(std::ostream& out) const override { save_state(*inner_, out); }

    [[nodiscard]] bool load(std::istream& in) override { return load_state(*inner_, in); }

    [[nodiscard]] std::unique_ptr<StateMachine> copy() const override {
        return std::make_unique<StreamedStore>(inner_->copy());
    }

  private:
    std::unique_ptr<StateMachine> inner_;
};

/// The virtual disk serves one writer at a time, so the chunks wait here. The storage copies them
/// to a streamed file, from which a restarted node reads.
class MemorySink final : public raft::SnapshotSink {
  public:
    void append(std::string_view bytes) override { source_->bytes += bytes; }

    [[nodiscard]] std::shared_ptr<const raft::SnapshotSource> finish() override { return source_; }

  private:
    struct Source final : raft::SnapshotSource {
        [[nodiscard]] std::uint64_t size() const override { return bytes.size(); }

        [[nodiscard]] std::string read(std::uint64_t offset, std::size_t count) const override {
            return bytes.substr(offset, count);
        }

        std::string bytes;
    };

    std::shared_ptr<Source> source_ = std::make_shared<Source>();
};

}  // namespace squall::harness::sim
