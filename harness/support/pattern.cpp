#include "harness/support/pattern.hpp"

#include <algorithm>
#include <array>
#include <atomic>

#include <fmt/format.h>
#include <re2/re2.h>

#include "harness/support/ecmascript.hpp"
#include "history/visible_text.hpp"

namespace squall::harness {

namespace {

/// Other patterns run on bytes, so that a dot also matches invalid UTF-8.
bool needs_unicode(std::string_view pattern) {
    const auto has = [pattern](const char* part) { return pattern.find(part) != pattern.npos; };
    return has("\\p") || has("\\P") || has("\\x{") ||
           std::ranges::any_of(pattern, [](unsigned char c) { return c >= 0x80; });
}

}  // namespace

std::string plain_line(std::string_view line) {
    std::string plain;
    plain.reserve(line.size());
    std::size_t at = 0;
    const auto skip = [&](char least, char most) {
        const bool within = at < line.size() && line[at] >= least && line[at] <= most;
        at += within ? 1 : 0;
        return within;
    };
    while (at < line.size()) {
        const char c = line[at++];
        if (c == '\x1b' && (skip('[', '[') || skip('(', ')'))) {
            // ECMA-48: parameter and intermediate bytes precede one final byte.
            while (skip(' ', '?')) {
            }
            skip('@', '~');
        } else if (c == '\x1b' && skip(']', ']')) {
            // A title or hyperlink ends with BEL or ESC \. Without an end, its text stays.
            const std::size_t end = std::min(line.find_first_of("\a\x1b", at), line.size());
            const std::string_view rest = line.substr(end);
            at = rest.starts_with('\a') ? end + 1 : rest.starts_with("\x1b\\") ? end + 2 : at;
        } else if (c != '\r') {
            plain += c;
        }
    }
    return plain;
}

std::string dialect_warning(const std::string& text) {
    const std::string_view token = ecmascript::first_ambiguous_token(text);
    re2::RE2::Options options;
    options.set_log_errors(false);
    if (token.empty() || !ecmascript::translate(text) || !re2::RE2(text, options).ok()) {
        return "";
    }
    return fmt::format(
        "this pattern is read as ECMAScript, in which {} has another meaning than in RE2; begin "
        "the pattern with (?-i) to select RE2",
        history::visible_line(token));
}

struct Pattern::Compiled {
    std::string source;
    ecmascript::Translation translation;
    std::optional<re2::RE2> linear;  ///< With `backtracking`, it only rules texts out.
    std::optional<std::regex> backtracking;
    std::atomic<bool> exhausted = false;

    std::optional<Match> backtrack(std::string_view text) {
        // Once a search has failed, the run cannot be valid, and further ones must not stall it.
        const std::int64_t steps = exhausted ? 20'000 : 50'000'000;
        const auto whole = ecmascript::backtrack(*backtracking, text, steps);
        if (!whole.exhausted) {
            return whole.match;
        }
        // Stored definitions rely on a match within this prefix, however long the text is.
        constexpr std::size_t prefix_bytes = 4096;
        if (text.size() > prefix_bytes) {
            if (auto match =
                    ecmascript::backtrack(*backtracking, text.substr(0, prefix_bytes), steps)
                        .match) {
                return match;
            }
        }
        exhausted = true;
        throw PatternExhausted(
            fmt::format("the pattern '{}' reached its backtracking limit on a text of {} bytes; "
                        "write it in RE2 syntax, without lookahead or backreferences",
                        history::visible_line(source),
                        text.size()));
    }
};

Pattern::Pattern(const std::string& text) {
    if (text.empty()) {
        return;
    }
    const auto translation = ecmascript::translate(text);
    re2::RE2::Options options;
    options.set_log_errors(false);
    if (translation || !needs_unicode(text)) {
        options.set_encoding(re2::RE2::Options::EncodingLatin1);
    }
    compiled_ = std::make_shared<Compiled>();
    compiled_->source = text;
    compiled_->translation = translation.value_or(ecmascript::Translation{.re2 = text});
    const re2::RE2& linear = compiled_->linear.emplace(compiled_->translation.re2, options);
    if (!translation && !linear.ok()) {
        throw BadPattern(linear.error() + "; use RE2 syntax");
    }
    if (translation && (!translation->exact || !linear.ok())) {
        try {
            compiled_->backtracking.emplace(translation->metered);
        } catch (const std::regex_error&) {
            throw BadPattern("it repeats too much; simplify it");
        }
    }
}

bool Pattern::has_group() const {
    return compiled_ &&
           (compiled_->backtracking ? compiled_->backtracking->mark_count() > 0
                                    : compiled_->linear->NumberOfCapturingGroups() > 0);
}

std::string Pattern::group_in(std::string_view text) const {
    return find(text).value_or(Match{}).group;
}

std::optional<Pattern::Match> Pattern::find_in_line(std::string_view line) const {
    if (!compiled_ || (line.find('\x1b') == line.npos && line.find('\r') == line.npos)) {
        return find(line);
    }
    // An exclusion holds in only one form of the line, so the other form would match falsely.
    if (compiled_->translation.excludes) {
        return compiled_->translation.names_codes ? find(line) : find(plain_line(line));
    }
    std::optional<Match> match = find(plain_line(line));
    // After a progress display, a message begins at a carriage return instead of a newline.
    const std::size_t restart = line.substr(0, line.find_last_not_of('\r') + 1).rfind('\r');
    if (!match && restart != line.npos) {
        match = find(plain_line(line.substr(restart)));
        if (match) {
            match->offset += plain_line(line.substr(0, restart)).size();
        }
    }
    return match ? match : find(line);
}

std::optional<Pattern::Match> Pattern::find(std::string_view text) const {
    if (!compiled_) {
        return Match{};
    }
    const re2::RE2& linear = *compiled_->linear;
    std::array<re2::StringPiece, 2> groups;
    const int wanted = compiled_->backtracking ? 0 : has_group() ? 2 : 1;
    const re2::StringPiece piece(text.data(), text.size());
    if (linear.ok() &&
        !linear.Match(piece, 0, text.size(), re2::RE2::UNANCHORED, groups.data(), wanted)) {
        return std::nullopt;
    }
    if (compiled_->backtracking) {
        return compiled_->backtrack(text);
    }
    return Match{static_cast<std::size_t>(groups[0].data() - text.data()),
                 std::string(groups[1].begin(), groups[1].end())};
}

}  // namespace squall::harness
