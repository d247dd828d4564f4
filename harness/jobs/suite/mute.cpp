#include "harness/jobs/suite/mute.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include <fmt/format.h>

#include "harness/verdict/triage/group_names.hpp"

namespace squall::harness::suite {
namespace {

/// A basic string of TOML.
std::string quoted(const std::string& text) {
    std::string out = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') {
            out += '\\';
            out += c;
        } else if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
            out += fmt::format("\\u{:04x}", static_cast<unsigned char>(c));
        } else {
            out += c;
        }
    }
    return out + "\"";
}

/// Patterns have no way to write these characters, but one that any character matches.
std::string pattern_of(std::string name) {
    std::ranges::replace_if(
        name, [](char c) { return c == '*' || c == '['; }, '?');
    return name;
}

}  // namespace

std::vector<std::string> groups_named(const std::vector<store::FailureRow>& failures,
                                      const std::string& wanted) {
    std::set<std::string> found;
    for (const store::FailureRow& row : failures) {
        const std::string name = triage::names_of(row.failure).today;
        if (name == wanted) {
            return {name};
        }
        if (name.find(wanted) != std::string::npos) {
            found.insert(name);
        }
    }
    return {found.begin(), found.end()};
}

std::string with_quarantine(std::string text, const Mute& mute) {
    if (!text.empty() && text.back() != '\n') {
        text += '\n';
    }
    text += fmt::format("\n[[quarantine]]\nsignature = {}\nreason = {}\n",
                        quoted(pattern_of(mute.group)),
                        quoted(mute.reason));
    return text + (mute.until.empty() ? "" : fmt::format("until = {}\n", mute.until));
}

std::string without_quarantine(const std::string& text) {
    std::string rest;
    std::istringstream lines(text);
    bool left_out = false;
    for (std::string line; std::getline(lines, line);) {
        const std::size_t begin = line.find_first_not_of(" \t");
        if (begin != std::string::npos && line[begin] == '[') {
            left_out = line.compare(begin, 14, "[[quarantine]]") == 0;
        }
        if (!left_out && begin != std::string::npos) {
            rest += line + "\n";
        }
    }
    return rest;
}

}  // namespace squall::harness::suite
