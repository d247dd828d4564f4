#include "harness/jobs/compare/code_lines.hpp"

#include <algorithm>
#include <cctype>

namespace squall::harness::compare {
namespace {

/// Replaces comments and docstrings by blanks, one line after another.
class CommentEraser {
  public:
    explicit CommentEraser(const std::string& path)
        : script_(path.ends_with(".py") || path.ends_with(".rb") || path.ends_with(".ex")) {}

    std::string erased(std::string text) {
        for (std::size_t at = 0; at < text.size();) {
            const std::string_view rest = std::string_view(text).substr(at);
            std::size_t length = 1;
            if (closing_.empty() && rest.starts_with(script_ ? "#" : "//")) {
                return text.substr(0, at);
            }
            if (closing_.empty()) {
                length = open(rest, text.find_first_not_of(" \t") == at);
            } else if (rest.starts_with(closing_)) {
                length = closing_.size();
                closing_.clear();
            } else if (rest[0] == '\\' && !comment_ && closing_ != "`") {
                length = 2;
            }
            if (comment_) {
                text.replace(at, length, length, ' ');
            }
            at += length;
        }
        // These quotes end with their line, which also ends a lifetime of Rust.
        if (closing_ == "\"" || closing_ == "'") {
            closing_.clear();
        }
        return text;
    }

  private:
    /// Begins the string or comment at the start of `rest`, if any. Returns the bytes consumed.
    std::size_t open(std::string_view rest, bool first_on_line) {
        comment_ = false;
        if (rest.starts_with(R"(""")") || rest.starts_with("'''")) {
            closing_ = rest.substr(0, 3);
            comment_ = script_ && first_on_line;
        } else if (!script_ && rest.starts_with("/*")) {
            closing_ = "*/";
            comment_ = true;
        } else if (rest[0] == '"' || rest[0] == '\'' || rest[0] == '`') {
            closing_ = rest.substr(0, 1);
        }
        return std::max<std::size_t>(closing_.size(), 1);
    }

    bool script_;
    std::string closing_;  ///< Ends the open string or comment.
    bool comment_ = false;
};

}  // namespace

std::vector<CodeLine> code_lines(const PatchedFile& file, char mark) {
    CommentEraser eraser(file.path);
    std::vector<CodeLine> lines;
    for (const DiffLine& each : file.lines) {
        const std::string text =
            each.mark == ' ' || each.mark == mark ? eraser.erased(each.text) : "";
        if (const std::string_view kept = without_blanks(text); !kept.empty()) {
            lines.push_back({.number = each.number,
                             .indent = static_cast<std::size_t>(kept.data() - text.data()),
                             .text = std::string(kept),
                             .changed = each.mark == mark});
        }
    }
    return lines;
}

std::vector<std::string_view> names_in(std::string_view text) {
    const auto in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
    std::vector<std::string_view> names;
    for (const char* begin = std::ranges::find_if(text, in_name); begin != text.end();
         begin = std::find_if(names.back().end(), text.end(), in_name)) {
        names.emplace_back(begin, std::find_if_not(begin, text.end(), in_name));
    }
    return names;
}

std::string_view without_blanks(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\f";
    text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
    return text.substr(0, text.find_last_not_of(blanks) + 1);
}

}  // namespace squall::harness::compare
