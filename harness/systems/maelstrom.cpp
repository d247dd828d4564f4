#include "harness/systems/maelstrom.hpp"

#include <array>

#include "harness/systems/profile.hpp"

namespace squall::harness::systems {

namespace {

class Maelstrom final : public System {
  public:
    [[nodiscard]] std::string_view name() const override { return "maelstrom"; }

    [[nodiscard]] std::string_view description() const override {
        return "your own program, if it speaks Maelstrom's protocol (--bin)";
    }

    [[nodiscard]] std::vector<Addition> additions() const override {
        return {
            {Ability::members, "respond to the request `members`"},
            {Ability::transfers, "respond to the request `members`"},
            {Ability::changeable_settings, "name them with --vary NAME=VALUE,VALUE"},
            {Ability::traces,
             "write them to $SQUALL_TRACE_DIR (--leader-pattern is enough for election-safety)"}};
    }

    [[nodiscard]] bool declares_members() const override { return false; }

    [[nodiscard]] bool is_usual(const nemesis::FaultClass& fault,
                                const Profile& profile) const override {
        return fault.name() == "settings" || System::is_usual(fault, profile);
    }

    /// A program declares nothing, so a run finds out whether it responds to `members`.
    void refine(Profile& profile) const override {
        for (const Ability ability : {Ability::members, Ability::transfers}) {
            profile.abilities.set(ability, !profile.machine.first_exit_codes());
            profile.additions.push_back(
                {ability, "unset SQUALL_EXIT_CODES=0.1 if the program responds to `members`"});
        }
    }

    [[nodiscard]] std::span<const std::string_view> workloads() const override {
        static constexpr std::array<std::string_view, 11> names{"lin-kv",
                                                                "lin-kv-create",
                                                                "election",
                                                                "register",
                                                                "append",
                                                                "set",
                                                                "counter",
                                                                "list-append",
                                                                "rw-register",
                                                                "multi-register",
                                                                "unique-ids"};
        return names;
    }
};

}  // namespace

const System& maelstrom() {
    static const Maelstrom system;
    return system;
}

}  // namespace squall::harness::systems
