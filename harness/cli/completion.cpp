#include "harness/cli/completion.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checker/model.hpp"
#include "harness/cli/help_format.hpp"
#include "harness/jobs/experiment/this_machine.hpp"
#include "harness/systems/service.hpp"
#include "harness/systems/system.hpp"
#include "nemesis/fault_class.hpp"

namespace squall::harness::cli {
namespace {

/// What may follow a flag, where it is one of a few names. Other values are files, or anybody's.
std::vector<std::string> values_of(const std::string& flag) {
    std::vector<std::string> values;
    if (flag == "--faults") {
        values = {"all", "none"};
        for (const nemesis::FaultClass* fault : nemesis::fault_classes()) {
            values.emplace_back(fault->name());
        }
    }
    for (const systems::System* system : systems::systems()) {
        // A service is named by its description.
        if (flag == "--system" && system != &systems::service()) {
            values.emplace_back(system->name());
        }
        for (const systems::Bug& bug : system->bugs()) {
            if (flag == "--bug") {
                values.emplace_back(bug.slug);
            }
        }
        for (const std::string_view workload : system->workloads()) {
            if (flag == "--workload" && std::ranges::find(values, workload) == values.end()) {
                values.emplace_back(workload);
            }
        }
    }
    if (flag == "--system") {
        std::ranges::copy(experiment::this_machine().shipped_systems(), std::back_inserter(values));
    }
    if (flag == "--model") {
        for (const checker::Model* model : checker::models()) {
            values.emplace_back(model->name());
        }
    }
    return values;
}

std::vector<std::string> flags_of(const CLI::App& command) {
    std::vector<std::string> flags;
    for (const OptionGroup& group : shown_options(command)) {
        for (const CLI::Option* option : group.options) {
            for (const std::string& name : option->get_lnames()) {
                flags.push_back("--" + name);
            }
        }
    }
    return flags;
}

std::vector<std::string> names_of(const std::vector<const CLI::App*>& commands) {
    std::vector<std::string> names;
    for (const CLI::App* command : commands) {
        names.push_back(command->get_name());
    }
    return names;
}

/// Within single quotes of a shell, and of zsh's own signs in a description.
std::string zsh_text(std::string_view text) {
    std::string out;
    for (const char letter : text) {
        out += letter == '\'' ? std::string("'\\''")
               : std::string_view("[]:\\").find(letter) != std::string_view::npos
                   ? fmt::format("\\{}", letter)
                   : std::string(1, letter);
    }
    return out;
}

std::string zsh_option(const CLI::Option& option) {
    std::string out;
    for (const std::string& name : option.get_lnames()) {
        const std::vector<std::string> values = values_of("--" + name);
        const std::string after = !takes_value(option) ? ""
                                  : values.empty()
                                      ? ":value:_files"
                                      : fmt::format(":value:({})", fmt::join(values, " "));
        out += fmt::format(
            " \\\n        '--{}[{}]{}'", name, zsh_text(option.get_description()), after);
    }
    return out;
}

}  // namespace

std::string bash_completion(const CLI::App& app) {
    const std::vector<std::string> commands = names_of(shown_commands(app));
    std::string flags;
    std::map<std::string, std::vector<std::string>> values;
    for (const CLI::App* command : shown_commands(app)) {
        const std::vector<std::string> own = flags_of(*command);
        flags += fmt::format("    {}) words='{}' ;;\n", command->get_name(), fmt::join(own, " "));
        for (const std::string& flag : own) {
            if (auto some = values_of(flag); !some.empty()) {
                values[flag] = std::move(some);
            }
        }
    }
    std::string after;
    for (const auto& [flag, some] : values) {
        after += fmt::format("    {}) words='{}' ;;\n", flag, fmt::join(some, " "));
    }
    return fmt::format(R"(# bash completion for squall: source <(squall completion bash)
_squall() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD-1]}} words='' command='' word
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    case $word in {0}) command=$word; break ;; esac
  done
  COMPREPLY=()
  case $before in
{1}  esac
  if [ -z "$words" ]; then
    case $command in
    '') words='{2} --help --version' ;;
    help) words='{2}' ;;
    completion) words='bash zsh' ;;
{3}    esac
    # What is no flag is a file: the shell's own completion finds it.
    [[ -n $command && $command != help && $command != completion && $current != -* ]] && return
  fi
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
}}
complete -o default -F _squall squall
)",
                       fmt::join(commands, " | "),
                       after,
                       fmt::join(commands, " "),
                       flags);
}

std::string zsh_completion(const CLI::App& app) {
    std::string commands;
    std::string options;
    for (const CLI::App* command : shown_commands(app)) {
        const std::string& name = command->get_name();
        commands += fmt::format("    '{}:{}'\n", name, zsh_text(command->get_description()));
        options += fmt::format("    {})\n      _arguments", name);
        for (const OptionGroup& group : shown_options(*command)) {
            for (const CLI::Option* option : group.options) {
                options += zsh_option(*option);
            }
        }
        const char* rest = name == "help"         ? "1:command:($names)"
                           : name == "completion" ? "1:shell:(bash zsh)"
                                                  : "*:file:_files";
        options += fmt::format(" \\\n        \"{}\" ;;\n", rest);
    }
    return fmt::format(R"(#compdef squall
# zsh completion for squall: source <(squall completion zsh)
_squall() {{
  local -a commands names
  commands=(
{}  )
  names=(${{commands%%:*}})
  if (( CURRENT == 2 )); then
    _describe command commands
    return
  fi
  local command=$words[2]
  shift words
  (( CURRENT-- ))
  case $command in
{}  esac
}}
(( $+functions[compdef] )) && compdef _squall squall
)",
                       commands,
                       options);
}

}  // namespace squall::harness::cli
