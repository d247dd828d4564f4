// The simulator passes messages as values. To exercise the wire format too, it encodes and decodes
// a sample of them.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>

#include "harness/drivers/sim/node_crash.hpp"
#include "raft/message.hpp"

namespace squall::harness::sim {

class CodecAudit {
  public:
    /// Throws NodeCrash if a sampled message does not decode to itself.
    void check(std::span<const raft::Envelope> messages) {
        // Rare types are always checked, and frequent ones cost little.
        constexpr std::uint64_t first = 8;
        constexpr std::uint64_t one_in = 32;
        for (const raft::Envelope& sent : messages) {
            const std::uint64_t number = counts_.at(sent.message.index())++;
            if (number >= first && number % one_in != 0) {
                continue;
            }
            const auto received = raft::decode(raft::encode(sent), sent.from, sent.to);
            if (!received || received->message != sent.message || received->disk != sent.disk ||
                received->from_disk != sent.from_disk || received->cluster != sent.cluster) {
                throw NodeCrash{std::string("its ") + raft::name_of(sent.message) +
                                " does not decode to the message that was encoded"};
            }
        }
    }

  private:
    std::array<std::uint64_t, std::variant_size_v<raft::Message>> counts_{};
};

}  // namespace squall::harness::sim
