#include "harness/jobs/request/request.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <cstdlib>

#include <fmt/format.h>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/support/duration_text.hpp"
#include "history/text_input.hpp"

namespace squall::harness::request {

namespace {

using history::printable;

std::optional<double> plain_number(const std::string& text) {
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    return !text.empty() && *end == '\0' ? std::optional(number) : std::nullopt;
}

double read_count(Type type, std::string& text) {
    if (type == Type::nodes && std::isalpha(static_cast<unsigned char>(text[0])) != 0 &&
        (text.find(',') != std::string::npos || text == "n0" || text == "n1")) {
        std::erase(text, ' ');
        if (text.ends_with(',') || text.find(",,") != std::string::npos) {
            refuse(R"("{}" has an empty name; write for example n1,n2,n3)", printable(text));
        }
        return static_cast<double>(std::ranges::count(text, ',') + 1);
    }
    const bool per_node = type == Type::clients && text.ends_with('n');
    std::string digits = text.substr(0, text.size() - (per_node ? 1 : 0));
    if (const std::string problem = normalise_whole(digits); !problem.empty()) {
        if (type == Type::clients) {
            refuse("'{}' is neither a number nor a multiple of n such as 2n", printable(text));
        }
        refuse("{}", problem);
    }
    text = digits + (per_node ? "n" : "");
    return std::stod(digits);
}

double read_amount(Type type, std::string& text) {
    std::optional<double> number =
        type == Type::share && text == "total" ? 1.0 : plain_number(text);
    if (type == Type::seconds || type == Type::milliseconds) {
        if (const std::optional<double> seconds = seconds_of(text); seconds && !number) {
            number = *seconds * (type == Type::seconds ? 1 : 1000);
        }
        if (!number) {
            refuse(R"("{}" is not a duration; write for example {})",
                   printable(text),
                   duration_examples);
        }
        text = fmt::format("{}", *number);
    }
    if (!number) {
        refuse("'{}' is {}",
               printable(text),
               type == Type::share ? "neither total nor a number from 0 to 1" : "not a number");
    }
    return *number;
}

/// Scripts pass such values for options that they leave open.
bool is_unset(const Given& value) {
    const Option& option = *value.option;
    if (option.name == "latency" || option.name == "election-timeout") {
        return value.text == "0";
    }
    const bool textual =
        option.type == Type::text || option.type == Type::command || option.type == Type::share;
    return textual && value.text.empty() && option.usual.empty();
}

void read_value(Given& value) {
    const Option& option = *value.option;
    const Type type = option.type;
    if (type == Type::choice &&
        (value.text.find(',') != std::string::npos ||
         fmt::format(",{},", option.form).find("," + value.text + ",") == std::string::npos)) {
        refuse("{} not in {{{}}}", printable(value.text), option.form);
    }
    if (type < Type::whole || is_unset(value)) {
        return;
    }
    const bool counted = type == Type::whole || type == Type::nodes || type == Type::clients;
    value.number = counted ? read_count(type, value.text) : read_amount(type, value.text);
    const auto [least, most] = option.range;
    // Written so that NaN is out of range.
    if (const bool within = value.number >= least && value.number <= most;
        !within && !is_unset(value)) {
        refuse("{} is not in the range from {} to {}{}",
               value.number,
               least,
               most,
               type == Type::seconds        ? " seconds"
               : type == Type::milliseconds ? " milliseconds"
               : type == Type::share        ? " (total)"
                                            : "");
    }
}

const Given* deciding_value(const Request& request, const Option& option) {
    const Given* found = nullptr;
    for (const Given& value : request.values) {
        if (value.option == &option && (found == nullptr || value.rank >= found->rank)) {
            found = &value;
        }
    }
    return found;
}

}  // namespace

Request& Request::add(std::string_view name, std::string text, Rank rank, std::string place) {
    if (place.empty()) {
        place = name == "arguments" ? "arguments after --" : fmt::format("--{}", name);
    }
    Given value{.option = &option_named(name),
                .text = std::move(text),
                .rank = rank,
                .place = std::move(place)};
    at_place(value.place, [&value] { read_value(value); });
    values.push_back(std::move(value));
    return *this;
}

Request& Request::add(const Request& other) {
    values.insert(values.end(), other.values.begin(), other.values.end());
    return *this;
}

Request& Request::set_command(const std::vector<std::string>& words) {
    erase("bin").erase("arguments");
    for (const std::string& word : words) {
        add(&word == words.data() ? "bin" : "arguments", word);
    }
    return *this;
}

Request& Request::erase(std::string_view name) {
    std::erase_if(values, [&option = option_named(name)](const Given& value) {
        return value.option == &option;
    });
    return *this;
}

const Given* Request::find(std::string_view name) const {
    const Given* found = deciding_value(*this, option_named(name));
    return found == nullptr || is_unset(*found) ? nullptr : found;
}

bool Request::has(std::string_view name) const {
    const Given* found = find(name);
    return found != nullptr && found->rank != Rank::preset;
}

std::string Request::text(std::string_view name) const {
    const Given* found = find(name);
    return found != nullptr ? found->text : std::string(option_named(name).usual);
}

std::vector<std::string> Request::list(std::string_view name) const {
    std::vector<std::string> texts;
    for (const Rank rank : {Rank::preset, Rank::file, Rank::flag}) {
        for (const Given& value : values) {
            if (value.option->name == name && value.rank == rank) {
                texts.push_back(value.text);
            }
        }
    }
    return texts;
}

std::vector<std::string> command_line(const Request& request) {
    std::vector<std::string> words;
    for (const Option& option : options()) {
        const Given* value = deciding_value(request, option);
        if (value == nullptr || value->rank == Rank::preset) {
            continue;
        }
        const auto texts =
            option.type == Type::list ? request.list(option.name) : std::vector{value->text};
        const std::string flag = fmt::format("--{}", option.name);
        if (option.type == Type::toggle) {
            words.push_back(flag);
        } else if (option.name == "arguments") {
            words.emplace_back("--");
            words.insert(words.end(), texts.begin(), texts.end());
        } else {
            for (const std::string& text : texts) {
                words.insert(words.end(), {flag, text});
            }
        }
    }
    return words;
}

std::string normalise_whole(std::string& text) {
    std::erase(text, '_');
    const bool hexadecimal = text.starts_with("0x") || text.starts_with("0X");
    std::uint64_t value = 0;
    const char* end = text.data() + text.size();
    const auto parsed =
        std::from_chars(text.data() + (hexadecimal ? 2 : 0), end, value, hexadecimal ? 16 : 10);
    if (parsed.ec != std::errc{} || parsed.ptr != end) {
        return fmt::format(R"("{}" is not a whole number below 2^64)", printable(text));
    }
    text = std::to_string(value);
    return "";
}

}  // namespace squall::harness::request
