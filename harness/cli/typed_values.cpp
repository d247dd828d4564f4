#include "harness/cli/typed_values.hpp"

#include <charconv>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/cli/help_format.hpp"
#include "harness/jobs/request/request.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/suggestion.hpp"
#include "history/text_input.hpp"

namespace squall::harness::cli {
namespace {

bool is_number(const std::string& text) {
    double number = 0;
    const char* end = text.data() + text.size();
    const auto parsed = std::from_chars(text.data(), end, number);
    return !text.empty() && parsed.ptr == end;
}

void read_whole_numbers_of(CLI::App& command) {
    for (CLI::Option* option : command.get_options()) {
        if (option->get_type_name().starts_with("UINT")) {
            option->transform(CLI::Validator(request::normalise_whole, ""));
        }
    }
}

std::vector<std::string> names_to_choose(const CLI::App& app, const std::string& word) {
    std::vector<std::string> names;
    const std::vector<CLI::App*> chosen = app.get_subcommands();
    if (chosen.empty() && !word.starts_with('-')) {
        for (const CLI::App* command : shown_commands(app)) {
            names.push_back(command->get_name());
        }
        return names;
    }
    const CLI::App& command = chosen.empty() ? app : *chosen.front();
    for (const OptionGroup& group : shown_options(command)) {
        for (const CLI::Option* option : group.options) {
            for (const std::string& name : option->get_lnames()) {
                names.push_back("--" + name);
            }
        }
    }
    return names;
}

}  // namespace

CLI::Option* takes_time(CLI::Option* option) {
    const auto read = [](std::string& text) -> std::string {
        const std::optional<double> seconds = seconds_of(text);
        if (!seconds) {
            // Of a number that is out of range the command says what the range is.
            return is_number(text) ? ""
                                   : fmt::format("\"{}\" is not a duration; write for example {}",
                                                 history::printable(text),
                                                 duration_examples);
        }
        text = fmt::format("{}", *seconds);
        return "";
    };
    return option->transform(CLI::Validator(read, ""))->type_name("DURATION");
}

void require_range(const std::string& flag,
                   std::uint64_t value,
                   std::uint64_t least,
                   std::uint64_t most) {
    if (value < least || value > most) {
        throw UsageError(
            fmt::format("{}: {} is not in the range from {} to {}", flag, value, least, most));
    }
}

void read_whole_numbers(CLI::App& app) {
    read_whole_numbers_of(app);
    for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) {
        read_whole_numbers_of(*command);
    }
}

std::string mistyped(const CLI::App& app, const CLI::Error& error) {
    const std::vector<std::string> left = app.remaining(true);
    if (error.get_exit_code() != static_cast<int>(CLI::ExitCodes::ExtrasError) || left.empty()) {
        return error.what();
    }
    const std::string word = left.front().substr(0, left.front().find('='));
    const std::vector<CLI::App*> chosen = app.get_subcommands();
    const std::string where = chosen.empty() ? "squall" : "squall " + chosen.front()->get_name();
    const char* kind = word.starts_with('-') ? "flag" : chosen.empty() ? "command" : "argument";
    const std::string hint = suggestion(word, names_to_choose(app, word));
    return fmt::format("{} has no {} \"{}\"{}; see {} --help",
                       where,
                       kind,
                       history::printable(word),
                       // A list of all flags is what help is for.
                       hint.starts_with("; did") || chosen.empty() ? hint : "",
                       where);
}

}  // namespace squall::harness::cli
