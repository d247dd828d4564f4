#include "harness/systems/service.hpp"

#include <array>

namespace squall::harness::systems {

namespace {

class Service final : public System {
  public:
    [[nodiscard]] std::string_view name() const override { return "service"; }

    [[nodiscard]] std::string_view description() const override {
        return "a service with ports and HTTP clients, given by a service definition (--system "
               "FILE.toml)";
    }

    [[nodiscard]] Capabilities capabilities() const override {
        return {.links = true, .processes = true, .clocks = true};
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        static constexpr std::array<std::string_view, 13> names{"register",
                                                                "append",
                                                                "set",
                                                                "counter",
                                                                "list-append",
                                                                "rw-register",
                                                                "multi-register",
                                                                "bank",
                                                                "queue",
                                                                "unordered-queue",
                                                                "lock",
                                                                "fenced-lock",
                                                                "watch"};
        return names;
    }
};

}  // namespace

const System& service() {
    static const Service system;
    return system;
}

}  // namespace squall::harness::systems
