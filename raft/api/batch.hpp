// Several commands as one entry of the log: what waits while an entry is on its way goes together
// into the next. Bytes only, and the state machine that takes them apart.
#pragma once

#include <functional>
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

/// The same for a batch of one command, in place.
void unpack_single(replica::Reply& reply);

/// Returns a session, or a sequence number for session 0, whose high bits mark commands that passed
/// replica::CheckedCommands. Earlier releases, which logged commands unchecked, ignore the mark.
[[nodiscard]] constexpr std::uint64_t marked_as_checked(std::uint64_t number) {
    constexpr unsigned free_bits = 44;
    constexpr std::uint64_t mark = 0xC4EC1;
    return mark << free_bits | (number & ((std::uint64_t{1} << free_bits) - 1));
}

/// Applies the commands of each batch to another state machine, which keeps the state.
class BatchMachine final : public replica::StreamingStateMachine {
  public:
    /// Runs after each command. `skipped`: it was logged unchecked, and cannot be decoded.
    using OnCommand = std::function<void(bool skipped)>;

    explicit BatchMachine(std::unique_ptr<replica::StateMachine> inner, OnCommand on_command = {})
        : inner_(std::move(inner)),
          checker_(dynamic_cast<const replica::CheckedCommands*>(inner_.get())),
          on_command_(std::move(on_command)) {}

    /// Null if the inner state machine is none.
    [[nodiscard]] const replica::CheckedCommands* checker() const { return checker_; }

    [[nodiscard]] const replica::StateMachine& inner() const { return *inner_; }

    std::optional<replica::Outcome> apply(std::string_view batch) override {
        return apply_logged({{}, batch});
    }

    /// Throws std::runtime_error instead of skipping a checked command.
    std::optional<replica::Outcome> apply_logged(const replica::Command& batch) override;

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
    const replica::CheckedCommands* checker_;
    OnCommand on_command_;
};

}  // namespace squall::raft::api
