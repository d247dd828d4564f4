#include "harness/run/root_cause.hpp"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "harness/run/rust_panic.hpp"
#include "harness/run/telling_line.hpp"

namespace squall::harness {
namespace {

using LogLines = std::span<const std::string_view>;

constexpr std::string_view caused_by = "Caused by:";

std::string_view without_margins(std::string_view line) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t\r"), line.size()));
    return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

std::vector<std::string_view> filled_lines(std::string_view log) {
    std::vector<std::string_view> lines;
    while (!log.empty()) {
        const std::string_view line = log.substr(0, log.find('\n'));
        log.remove_prefix(std::min(line.size() + 1, log.size()));
        if (!without_margins(line).empty()) {
            lines.push_back(line);
        }
    }
    return lines;
}

bool is_indented(std::string_view line) {
    return line.starts_with(' ') || line.starts_with('\t');
}

/// Returns the index of the closest earlier line that is not indented, or `at` if there is none.
std::size_t heading_before(LogLines lines, std::size_t at) {
    for (std::size_t before = at; before > 0; --before) {
        if (!is_indented(lines[before - 1])) {
            return before - 1;
        }
    }
    return at;
}

bool ends_traceback(LogLines lines, std::size_t at) {
    const std::size_t heading = heading_before(lines, at);
    return heading + 1 < at && lines[heading].starts_with("Traceback (most recent call last)");
}

/// Python prints the cause of `raise ... from` first, and the exception that ended it last.
std::string python_exception(LogLines lines, std::size_t at) {
    std::size_t root = at;
    while (ends_traceback(lines, root)) {
        const std::size_t heading = heading_before(lines, root);
        if (heading < 2 || !lines[heading - 1].starts_with("The above exception was the direct")) {
            break;
        }
        root = heading - 2;
    }
    const std::string last(without_margins(lines[at]));
    return root == at ? last : last + ", caused by " + std::string(without_margins(lines[root]));
}

/// Returns the cause that the unindented line `at` states as part of a stack trace, if any.
std::string cause_at(LogLines lines, std::size_t at) {
    const std::string_view line = without_margins(lines[at]);
    if (line == caused_by) {
        // Rust's error reports list the causes below, with the innermost one last.
        const auto below = lines.subspan(at + 1);
        const auto end = std::ranges::find_if_not(below, is_indented);
        return end == below.begin() ? "" : std::string(without_margins(*(end - 1)));
    }
    if (line.starts_with(caused_by)) {
        return std::string(without_margins(line.substr(caused_by.size())));
    }
    if (ends_traceback(lines, at)) {
        return python_exception(lines, at);
    }
    const bool frames_follow = at + 1 < lines.size() && is_indented(lines[at + 1]) &&
                               without_margins(lines[at + 1]).starts_with("at ");
    return frames_follow ? std::string(line) : "";
}

}  // namespace

std::string traced_cause(std::string_view log) {
    // A program that logs more than this after a stack trace has survived the exception.
    constexpr int later_lines_max = 5;
    const std::vector<std::string_view> lines = filled_lines(log);
    int later_lines = 0;
    for (std::size_t at = lines.size(); at > 0 && later_lines <= later_lines_max; --at) {
        const std::string_view line = lines[at - 1];
        if (is_indented(line)) {
            continue;
        }
        if (std::string cause = cause_at(lines, at - 1); !cause.empty()) {
            return cause;
        }
        // A later panic or assertion is the cause, whereas a logger only announces the exit.
        if (tells_why(line) && line.find("FATAL") == std::string_view::npos) {
            break;
        }
        ++later_lines;
    }
    return "";
}

std::string root_cause(std::string_view log) {
    if (std::string cause = traced_cause(log); !cause.empty()) {
        return cause;
    }
    if (const std::optional<RustPanic> panic = rust_panic_in(log)) {
        return "panicked at " + panic->place + ": " + panic->message;
    }
    const std::vector<std::string_view> lines = filled_lines(log);
    const auto telling = std::ranges::find_if(lines, tells_why);
    if (telling == lines.end()) {
        // Programs often print their usage after the error.
        const auto error = std::ranges::find_if(lines, [](std::string_view line) {
            return line.starts_with("Error: ") || line.starts_with("error: ") ||
                   line.starts_with("fatal: ");
        });
        return error == lines.end() ? "" : std::string(without_margins(*error));
    }
    const std::string line(without_margins(*telling));
    const std::string_view next = telling + 1 == lines.end() ? "" : without_margins(*(telling + 1));
    // C++ and some loggers print the message on the next line.
    constexpr std::string_view what = "what():";
    if (next.starts_with(what)) {
        return line + ": " + std::string(without_margins(next.substr(what.size())));
    }
    return line.ends_with(':') && !next.empty() ? line + " " + std::string(next) : line;
}

}  // namespace squall::harness
