#include "harness/systems/host.hpp"

#include "harness/systems/maelstrom.hpp"

namespace squall::harness::systems {

namespace {

class LockstepHost final : public System {
  public:
    [[nodiscard]] std::string_view name() const override { return host_system; }

    [[nodiscard]] std::string_view description() const override {
        return "your own Raft in the simulator, if it speaks the lock-step protocol (sim --bin)";
    }

    [[nodiscard]] Capabilities capabilities() const override {
        return {.links = true, .processes = true, .clocks = true, .disks = true};
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        return maelstrom().workloads();
    }
};

}  // namespace

const System& host() {
    static const LockstepHost system;
    return system;
}

}  // namespace squall::harness::systems
