// Several commands as one entry of the log: what waits while an entry is on its way goes together
// into the next. Bytes only, and the state machine that takes them apart.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "raft/replica/reply.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::raft::api {

/// What one more command of this size adds to a batch.
[[nodiscard]] constexpr std::size_t batched_bytes(std::size_t command_bytes) {
    return command_bytes + sizeof(std::uint32_t);
}

[[nodiscard]] std::string encode_batch(std::span<const std::string> commands);

/// What each of the batch's `count` commands is answered.
[[nodiscard]] std::vector<replica::Reply> replies_of(const replica::Reply& batch,
                                                     std::size_t count);

/// Applies the commands of each batch to another state machine, which keeps the state.
class BatchMachine final : public replica::StreamingStateMachine {
  public:
    explicit BatchMachine(std::unique_ptr<replica::StateMachine> inner)
        : inner_(std::move(inner)) {}

    [[nodiscard]] const replica::StateMachine& inner() const { return *inner_; }

    std::optional<replica::Outcome> apply(std::string_view batch) override;

    /// Turns every exception of the inner state machine into a replica::QueryFailure.
    [[nodiscard]] std::optional<std::string> query(std::string_view question) const override;

    void save(std::ostream& out) const override { replica::save_state(*inner_, out); }

    [[nodiscard]] bool load(std::istream& in) override { return replica::load_state(*inner_, in); }

    [[nodiscard]] bool streams() const override { return replica::is_streaming(*inner_); }

    [[nodiscard]] std::string snapshot() const override { return inner_->snapshot(); }

    [[nodiscard]] bool restore(std::string_view bytes) override { return inner_->restore(bytes); }

    [[nodiscard]] std::unique_ptr<replica::StateMachine> copy() const override;

    [[nodiscard]] std::unique_ptr<replica::StateMachine> snapshot_verifier() const override;

  private:
    std::unique_ptr<replica::StateMachine> inner_;
};

}  // namespace squall::raft::api
