// Check "input-rules": invalid messages to running nodes, and damaged bytes to their decoders.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "harness/drivers/sim/extra/findings.hpp"
#include "harness/drivers/sim/extra/invalid_messages.hpp"
#include "harness/drivers/sim/observed_cluster.hpp"

namespace squall::harness::sim {

class InputRules {
  public:
    explicit InputRules(std::uint64_t seed) : draws_(seed, "input-rules") {}

    /// Drills the wire format with a sample of the messages.
    void sent(const raft::Envelope& envelope, const ObservedNode& sender);

    /// Sometimes returns a message to deliver, in a step of its own, just before `genuine`. The
    /// receiver must be idle, with no timer due.
    [[nodiscard]] std::optional<InvalidMessage> derive(const raft::Envelope& genuine,
                                                       const raft::Status& receiver,
                                                       const raft::Membership& members,
                                                       raft::DiskId disk);

    /// Judges the step that handled `message`.
    void delivered(const InvalidMessage& message,
                   const raft::Status& before,
                   const raft::Status& after,
                   const raft::replica::Output& output,
                   const ObservedNode& receiver);

    void crashed_on(const InvalidMessage& message, const ObservedNode& receiver);

    [[nodiscard]] checker::Check check() const { return findings_.check(); }

  private:
    Findings findings_{"input-rules", "Invalid input (docs/reference/protocol.md)", "message"};
    Draws draws_;
    std::array<std::uint64_t, std::variant_size_v<raft::Message>> counts_{};
};

}  // namespace squall::harness::sim
