#include "harness/verdict/report/markdown_text.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "harness/verdict/report/escape.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::report {
namespace {

constexpr const char* word_joiner = "\xe2\x81\xa0";

bool is_alphanumeric(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/// Returns whether trackers would make a link, a mention or an emoji of the text after `before`.
bool begins_link(std::string_view before, std::string_view rest) {
    const char next = rest.size() > 1 ? rest[1] : ' ';
    const std::size_t word_end = rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", 1);
    const bool emoji = word_end > 1 && word_end != std::string_view::npos && rest[word_end] == ':';
    return (rest[0] == '#' && next >= '0' && next <= '9') ||
           (rest[0] == '@' && is_alphanumeric(next)) ||
           (rest[0] == ':' && (rest.starts_with("://") || emoji)) ||
           (rest[0] == 'w' && next == '.' && before.ends_with("ww"));
}

bool needs_backslash(std::string_view before, std::string_view rest) {
    const char c = rest[0];
    const char next = rest.size() > 1 ? rest[1] : ' ';
    if (c == '_') {  // It is literal within a word.
        return before.empty() || !is_alphanumeric(before.back()) || !is_alphanumeric(next);
    }
    // These begin a block at the start of a line.
    const bool numbered =
        !before.empty() && before.find_first_not_of("0123456789") == std::string_view::npos;
    return std::string_view("\\`*|[]#~$").find(c) != std::string_view::npos ||
           (c == '&' && next != ' ') ||
           (before.empty() && std::string_view("-+>=").find(c) != std::string_view::npos) ||
           (numbered && (c == '.' || c == ')') && next == ' ');
}

}  // namespace

std::string plain(std::string_view text) {
    std::string out;
    text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
    const std::string clean = history::visible(shortened(text, markdown_text_max));
    for (std::size_t i = 0; i < clean.size(); ++i) {
        const char c = clean[i];
        const std::string_view before = std::string_view(clean).substr(0, i);
        const std::string_view rest = std::string_view(clean).substr(i);
        if (c == '<') {
            out += "&lt;";
        } else if (c == '\n' || c == '\r') {
            out += ' ';
        } else if (begins_link(before, rest)) {
            out.append(1, c).append(word_joiner);
        } else {
            out.append(needs_backslash(before, rest) ? "\\" : "").append(1, c);
        }
    }
    return out;
}

std::string code_block(std::string_view text) {
    const std::string clean = history::visible(text);
    std::size_t longest = 2;
    std::size_t run = 0;
    for (const char c : clean) {
        run = c == '`' ? run + 1 : 0;
        longest = std::max(longest, run);
    }
    const std::string fence(longest + 1, '`');
    return fmt::format("{}\n{}\n{}\n\n", fence, clean, fence);
}

std::string folded(const std::string& summary, const std::string& content) {
    return fmt::format(
        "<details><summary>{}</summary>\n\n{}\n</details>\n\n", escape_markup(summary), content);
}

}  // namespace squall::harness::report
