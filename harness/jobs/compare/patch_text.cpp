#include "harness/jobs/compare/patch_text.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

namespace squall::harness::compare {
namespace {

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
constexpr char escape = '\x1b';

/// Of the lines between hunks, which hold none of the user's text.
bool is_head(std::string_view line) {
    return std::ranges::any_of(
        std::array{"diff --git ", "--- ", "+++ ", "@@ -"},
        [line](std::string_view beginning) { return line.starts_with(beginning); });
}

/// Without sequences such as ESC [ 1 ; 31 m.
std::string without_colours(std::string_view text) {
    std::string plain;
    plain.reserve(text.size());
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != escape || at + 1 == text.size() || text[at + 1] != '[') {
            plain += text[at];
            continue;
        }
        const std::size_t end = text.find_first_not_of("0123456789;", at + 2);
        at = end == std::string_view::npos ? text.size() : end;
    }
    return plain;
}

template <typename Visit>
void each_line(std::string_view text, const Visit& visit) {
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        visit(text.substr(0, end));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
}

std::string without_carriage_returns(std::string_view text) {
    std::string plain;
    plain.reserve(text.size());
    each_line(text, [&](std::string_view line) {
        plain += line.ends_with('\r') ? line.substr(0, line.size() - 1) : line;
        plain += '\n';
    });
    return plain;
}

/// What is odd in the lines of the patch's own, and so in the way that the file was saved: in lines
/// of hunks the same may belong to the sources.
struct Oddities {
    bool colours = false;
    bool carriage_returns = false;
    bool no_prefix = false;
};

Oddities oddities_of(std::string_view text) {
    Oddities found;
    each_line(text, [&](std::string_view line) {
        const std::string plain = line.starts_with(escape) ? without_colours(line) : "";
        found.colours = found.colours || is_head(plain);
        const std::string_view head = plain.empty() ? line : std::string_view(plain);
        if (!is_head(head)) {
            return;
        }
        found.carriage_returns = found.carriage_returns || head.ends_with('\r');
        // "diff --git raft/log.cpp raft/log.cpp"
        constexpr std::string_view git = "diff --git ";
        if (head.starts_with(git)) {
            std::string_view names = head.substr(git.size());
            names = names.substr(0, names.find_last_not_of('\r') + 1);
            const std::size_t half = names.size() / 2;
            found.no_prefix = found.no_prefix || (names.size() % 2 == 1 && names[half] == ' ' &&
                                                  names.substr(0, half) == names.substr(half + 1));
        }
    });
    return found;
}

}  // namespace

PatchText patch_text(std::string_view file) {
    PatchText patch;
    if (file.starts_with(byte_order_mark)) {
        file.remove_prefix(byte_order_mark.size());
        patch.adapted.emplace_back("its byte-order mark was removed");
    }
    const Oddities odd = oddities_of(file);
    patch.text = file;
    if (odd.colours) {
        patch.text = without_colours(patch.text);
        patch.adapted.emplace_back("its colour codes were removed");
    }
    if (odd.carriage_returns) {
        patch.text = without_carriage_returns(patch.text);
        patch.adapted.emplace_back("its Windows line endings (CRLF) were converted");
    }
    if (!patch.text.empty() && !patch.text.ends_with('\n')) {
        patch.text += '\n';
        patch.adapted.emplace_back("a newline was added after its last line");
    }
    patch.strips = odd.no_prefix ? std::vector{0, 1, 2, 3} : std::vector{1, 0, 2, 3};
    return patch;
}

}  // namespace squall::harness::compare
