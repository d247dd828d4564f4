#include "harness/run/log_line.hpp"

#include <algorithm>
#include <initializer_list>

#include <nlohmann/json.hpp>

#include "harness/run/telling_line.hpp"
#include "history/text_input.hpp"

namespace squall::harness {
namespace {

constexpr std::string_view log_digits = "0123456789";

bool in_log_word(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}

std::string_view trimmed_log_line(std::string_view line) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t\r\n"), line.size()));
    return line.substr(0, line.find_last_not_of(" \t\r\n") + 1);
}

/// Returns null unless the line is a JSON object.
nlohmann::json log_record(std::string_view line) {
    constexpr std::size_t nesting_max = 32;
    if (!line.starts_with('{') || history::nests_deeper(line, nesting_max)) {
        return {};
    }
    const nlohmann::json record = nlohmann::json::parse(line, nullptr, false);
    return record.is_object() ? record : nlohmann::json();
}

std::string log_field(const nlohmann::json& record, std::initializer_list<const char*> fields) {
    for (const char* name : fields) {
        if (const auto found = record.find(name); found != record.end() && found->is_string()) {
            return found->get<std::string>();
        }
    }
    return {};
}

enum class LevelWord : std::uint8_t { none, routine, warning, error };

LevelWord level_word(std::string_view word) {
    std::string lower(word.substr(0, 12));
    for (char& c : lower) {
        c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
    const auto among = [&lower](std::initializer_list<std::string_view> words) {
        return std::ranges::count(words, lower) > 0;
    };
    if (among({"warn", "warning", "wrn"})) {
        return LevelWord::warning;
    }
    if (among({"error", "err", "fatal", "panic", "dpanic", "crit", "critical", "severe"})) {
        return LevelWord::error;
    }
    return among({"info", "inf", "debug", "dbg", "trace", "notice"}) ? LevelWord::routine
                                                                     : LevelWord::none;
}

/// The first word that is set off like a level decides, because a routine message may quote one.
LevelWord level_of_text(std::string_view line) {
    constexpr std::size_t prefix_max = 100;
    for (std::size_t begin = 0, end = 0; begin < std::min(line.size(), prefix_max);
         begin = end + 1) {
        for (end = begin; end < line.size() && in_log_word(line[end]);) {
            ++end;
        }
        const std::string_view word = line.substr(begin, end - begin);
        const std::string_view before = line.substr(0, begin);
        const std::string_view after = line.substr(end);
        if (word.size() == 1 && after.starts_with(" | ")) {  // capnslog
            return word == "W"                  ? LevelWord::warning
                   : word == "E" || word == "C" ? LevelWord::error
                                                : LevelWord::routine;
        }
        const bool set_off = before.ends_with('[') || before.ends_with("level=") ||
                             (after.starts_with(':') && !after.starts_with("::")) ||
                             after.starts_with('\t') ||
                             std::ranges::none_of(word, [](char c) { return c >= 'a'; });
        if (const LevelWord level = level_word(word); level != LevelWord::none && set_off) {
            return level;
        }
    }
    // glog begins with the level's initial and the date.
    if (line.size() > 5 && line.find_first_not_of(log_digits, 1) == 5 && line[5] == ' ') {
        if (line[0] == 'W' || line[0] == 'E' || line[0] == 'F') {
            return line[0] == 'W' ? LevelWord::warning : LevelWord::error;
        }
    }
    const std::string_view first = line.substr(0, line.find(' '));
    const bool exception = first.ends_with("Error:") || first.ends_with("Exception:");
    return exception || tells_why(line) ? LevelWord::error : LevelWord::none;
}

}  // namespace

LogLevel level_of(std::string_view line) {
    line = trimmed_log_line(line);
    const nlohmann::json record = log_record(line);
    const LevelWord level =
        record.is_null() ? level_of_text(line)
                         : level_word(log_field(record, {"level", "@level", "severity", "lvl"}));
    return level == LevelWord::error     ? LogLevel::error
           : level == LevelWord::warning ? LogLevel::warning
                                         : LogLevel::other;
}

std::string message_of(std::string_view line) {
    line = trimmed_log_line(line);
    const nlohmann::json record = log_record(line);
    const std::string message = log_field(record, {"msg", "message", "@message"});
    const std::string error = log_field(record, {"error", "err"});
    if (message.empty() || error.empty() || message == error) {
        return !message.empty() ? message : !error.empty() ? error : std::string(line);
    }
    return message + ": " + error;
}

std::string without_numbers(std::string_view message) {
    std::string masked;
    for (std::size_t begin = 0, end = 0; begin < message.size(); begin = end) {
        for (end = begin; end < message.size() && in_log_word(message[end]);) {
            ++end;
        }
        end = std::max(end, begin + 1);
        const std::string_view word = message.substr(begin, end - begin);
        masked += word.find_first_of(log_digits) == std::string_view::npos ? word : "_";
    }
    return masked;
}

}  // namespace squall::harness
