#include "harness/cli/plan_flags.hpp"

#include <algorithm>
#include <array>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/systems/profile.hpp"
#include "harness/verdict/judge/ignored_checks.hpp"

namespace squall::harness::cli {

namespace {

using request::Option;
using request::Type;

bool belongs_to(Flags which, const Option& option) {
    switch (which) {
        case Flags::compare:
            return option.name != "swarm";
        case Flags::suite:
            return !option.key.empty() || option.apply != nullptr;
        case Flags::stored:
            return (option.works_with & request::shrink) != 0;
        case Flags::run:
            break;
    }
    return true;
}

std::string placeholder_of(const Option& option) {
    const Type type = option.type;
    if (type < Type::whole) {
        return std::string(type == Type::choice ? "CHOICE" : option.form);
    }
    if (type == Type::seconds || type == Type::milliseconds) {
        return "DURATION";
    }
    return type == Type::number || type == Type::share ? "NUMBER" : "N";
}

CLI::Option* add_row(CLI::App& command, const Option& option, request::Request& request) {
    const bool positional = option.name == "arguments";
    const std::string names = fmt::format("{}{}{}{}",
                                          positional ? "" : "--",
                                          option.name,
                                          option.alias.empty() ? "" : ",",
                                          option.alias);
    const auto add = [&request, &option](const std::string& text) {
        request.add(option.name, text);
    };
    if (option.type == Type::toggle) {
        return command.add_flag_callback(names, [add] { add(""); });
    }
    if (option.type != Type::list) {
        return command.add_option_function<std::string>(names, add);
    }
    using Texts = std::vector<std::string>;
    return command
        .add_option_function<Texts>(names,
                                    [add](const Texts& all) { std::ranges::for_each(all, add); })
        ->allow_extra_args(positional);
}

}  // namespace

void add_ignore_flag(CLI::App& command, std::vector<std::string>& names) {
    using Texts = std::vector<std::string>;
    command
        .add_option_function<Texts>(
            "--ignore-check",
            [&names](const Texts& lists) { names = read_ignored(lists); },
            ignore_check_help)
        ->type_name("NAME")
        ->allow_extra_args(false);
}

void add_plan_flags(CLI::App& command, request::Request& request, Flags which) {
    for (const Option& option : request::options()) {
        const std::string name(option.name);
        if (!belongs_to(which, option) || command.get_option_no_throw("--" + name) != nullptr ||
            command.get_option_no_throw(name) != nullptr) {
            continue;
        }
        // A flag that no system of this tier takes is hidden, and still gets an explanation.
        const bool shown = std::ranges::any_of(systems::systems(), [&](const auto* system) {
            Abilities needs = option.needs;
            needs.set(request.tier == Tier::processes ? Ability::processes : Ability::simulation,
                      true);
            return systems::abilities_on(*system, request.tier).missing(needs).empty();
        });
        add_row(command, option, request)
            ->description(std::string(option.help))
            ->type_name(placeholder_of(option))
            ->group(std::string(shown ? option.group : ""))
            ->default_str(which == Flags::run ? request.text(name) : "");
    }
}

}  // namespace squall::harness::cli
