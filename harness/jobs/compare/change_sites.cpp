#include "harness/jobs/compare/change_sites.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"

namespace squall::harness::compare {
namespace {

constexpr std::size_t sites_max = 50'000;
/// Statements in each direction that may stand in for one without code.
constexpr std::size_t stand_ins_max = 4;
/// Statements that are watched because they use one declared name.
constexpr std::size_t uses_max = 32;

std::string text_without(const PatchedFile& file, char mark) {
    std::string text;
    for (const DiffLine& each : file.lines) {
        text += each.mark == mark ? "" : each.text + "\n";
    }
    return text;
}

/// Returns the tokens that touch the lines from `begin` to before `end`.
std::span<const SourceToken> tokens_on(std::span<const SourceToken> tokens,
                                       std::uint32_t begin,
                                       std::uint32_t end) {
    const auto first = std::ranges::lower_bound(tokens, begin, {}, &SourceToken::last_line);
    const auto last = std::partition_point(
        first, tokens.end(), [&](const SourceToken& token) { return token.at.line < end; });
    return {first, begin == end ? first : last};
}

/// Consecutive changed lines, as half-open ranges of line numbers.
struct Hunk {
    std::uint32_t old_begin = 0;
    std::uint32_t old_end = 0;
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
};

std::vector<Hunk> hunks_of(const PatchedFile& file) {
    std::vector<Hunk> hunks;
    std::uint32_t old_line = 1;
    bool open = false;
    for (const DiffLine& each : file.lines) {
        if (each.mark != ' ' && !open) {
            hunks.push_back({old_line, old_line, each.number, each.number});
        }
        open = each.mark != ' ';
        old_line += each.mark == '+' ? 0U : 1U;
        if (open) {
            ++(each.mark == '+' ? hunks.back().end : hunks.back().old_end);
        }
    }
    return hunks;
}

/// Finds the sites of one C++ file. The outlines refer to its texts, so it must not move.
class SiteFinder {
  public:
    SiteFinder(PatchSites& patch, std::size_t file)
        : patch_(patch),
          file_(file),
          old_text_(text_without(patch.files[file], '+')),
          text_(text_without(patch.files[file], '-')),
          old_tokens_(tokens_of(old_text_)),
          outline_(outline_of(text_)) {}

    SiteFinder(const SiteFinder&) = delete;
    SiteFinder& operator=(const SiteFinder&) = delete;

    using Uses = std::map<std::string_view, std::vector<SourceSpan>>;

    void collect_uses(Uses& uses) const {
        for (const SourceStatement& statement : outline_.statements) {
            if (statement.kind != StatementKind::code &&
                statement.kind != StatementKind::function) {
                continue;
            }
            for (const SourceToken& token : tokens_in(statement)) {
                if (std::vector<SourceSpan>& spans = uses[token.text]; spans.size() < uses_max) {
                    spans.push_back(span_of(tokens_in(statement)));
                }
            }
        }
    }

    void find(const Uses& uses) {
        std::ptrdiff_t unexplained = std::ssize(outline_.tokens) - std::ssize(old_tokens_);
        for (const Hunk& hunk : hunks_of(patch_.files[file_])) {
            const auto removed = tokens_on(old_tokens_, hunk.old_begin, hunk.old_end);
            const auto added = tokens_on(outline_.tokens, hunk.begin, hunk.end);
            unexplained -= std::ssize(added) - std::ssize(removed);
            if (same(removed, added)) {
                continue;
            }
            const std::size_t known = patch_.sites.size();
            for (std::uint32_t number = hunk.begin; number < hunk.end; ++number) {
                add_line(number, differing(removed, added), uses);
            }
            if (patch_.sites.size() == known && std::ranges::count_if(removed, begins_arm) >
                                                    std::ranges::count_if(added, begins_arm)) {
                // The remaining arms run exactly when the removed one would not.
                add({file_, hunk.begin, SiteKind::removal, {}});
            } else if (patch_.sites.size() == known) {
                add_place(hunk.begin, !std::ranges::all_of(removed, is_include), uses);
            }
        }
        // Opening or closing a comment changes the code on lines that the diff does not mark.
        if (unexplained != 0) {
            patch_.unmeasured.push_back(patch_.files[file_].path + " (code commented in or out)");
        }
    }

  private:
    static bool same(std::span<const SourceToken> a, std::span<const SourceToken> b) {
        return std::ranges::equal(a, b, {}, &SourceToken::text, &SourceToken::text);
    }

    /// Returns `added` without the tokens that it shares with `removed` at both ends. One more
    /// token stays at the end, because the code of a call belongs to its parenthesis.
    static std::span<const SourceToken> differing(std::span<const SourceToken> removed,
                                                  std::span<const SourceToken> added) {
        while (!removed.empty() && !added.empty() && removed.front().text == added.front().text) {
            removed = removed.subspan(1);
            added = added.subspan(1);
        }
        std::size_t shared = 0;
        while (shared < std::min(removed.size(), added.size()) &&
               removed[removed.size() - 1 - shared].text == added[added.size() - 1 - shared].text) {
            ++shared;
        }
        const std::size_t own = added.size() - shared;
        return added.first(own == 0 ? 0 : std::min(own + 1, added.size()));
    }

    static bool begins_arm(const SourceToken& token) {
        return token.text == "else" || token.text == "case" || token.text == "default" ||
               token.text == "catch";
    }

    static bool is_jump(const SourceToken& token) {
        return token.text == "return" || token.text == "break" || token.text == "continue" ||
               token.text == "throw";
    }

    static bool is_include(const SourceToken& token) { return token.text.starts_with("#include"); }

    [[nodiscard]] std::span<const SourceToken> tokens_in(const SourceStatement& statement) const {
        return std::span(outline_.tokens)
            .subspan(statement.first, statement.last + 1 - statement.first);
    }

    [[nodiscard]] SourceSpan span_of(std::span<const SourceToken> tokens) const {
        return {file_, tokens.front().at, tokens.back().at};
    }

    /// Returns the index of the first statement that ends on this line or later.
    [[nodiscard]] std::size_t statement_from(std::uint32_t number) const {
        const auto found = std::ranges::partition_point(
            outline_.statements, [&](const SourceStatement& statement) {
                return outline_.tokens[statement.last].last_line < number;
            });
        return static_cast<std::size_t>(found - outline_.statements.begin());
    }

    [[nodiscard]] bool is_label(const SourceStatement& statement) const {
        const std::string_view first = outline_.tokens[statement.first].text;
        return first == "case" || first == "default";
    }

    /// Adds the statements of the same block and `case` that follow, from `next` on, and then those
    /// before `previous_end`.
    void add_stand_ins(std::size_t block,
                       std::size_t next,
                       std::size_t previous_end,
                       ChangeSite& site) const {
        const std::vector<SourceStatement>& all = outline_.statements;
        const auto take = [&](const SourceStatement& statement) {
            if (statement.block == block && statement.kind != StatementKind::inert) {
                site.evidence.push_back(span_of(tokens_in(statement)));
            }
        };
        // Blocks are numbered in the order in which they open, so an outer one ends the search.
        std::size_t most = site.evidence.size() + stand_ins_max;
        for (std::size_t i = next; i < all.size() && all[i].block >= block && !is_label(all[i]) &&
                                   site.evidence.size() < most;
             ++i) {
            take(all[i]);
        }
        most = site.evidence.size() + stand_ins_max;
        for (std::size_t i = previous_end; i > 0 && all[i - 1].block >= block; --i) {
            // Code before a conditional jump can run without the place behind it.
            if (all[i - 1].block > block && std::ranges::any_of(tokens_in(all[i - 1]), is_jump)) {
                break;
            }
            take(all[i - 1]);
            if (site.evidence.size() == most ||
                (all[i - 1].block == block && is_label(all[i - 1]))) {
                break;
            }
        }
    }

    void add_statement(std::size_t index, ChangeSite site, const Uses& uses) {
        const SourceStatement& statement = outline_.statements[index];
        site.evidence.push_back(span_of(tokens_in(statement)));
        if (statement.kind != StatementKind::declaration) {
            add_stand_ins(statement.block, index + 1, is_label(statement) ? 0 : index, site);
        } else {
            site.kind = SiteKind::declaration;
            if (const auto found = uses.find(statement.name); found != uses.end()) {
                site.evidence.insert(
                    site.evidence.end(), found->second.begin(), found->second.end());
            }
        }
        add(std::move(site));
    }

    void add_line(std::uint32_t number, std::span<const SourceToken> changed, const Uses& uses) {
        const std::vector<SourceStatement>& all = outline_.statements;
        for (std::size_t i = statement_from(number); i < all.size(); ++i) {
            const auto part = tokens_on(tokens_in(all[i]), number, number + 1);
            if (part.empty()) {
                return;
            }
            if (all[i].kind != StatementKind::inert) {
                ChangeSite site{file_, number, SiteKind::code, {span_of(part)}};
                // A changed operand may never be evaluated although its line runs.
                if (!changed.empty() && all[i].kind == StatementKind::code) {
                    const SourceSpan own{file_,
                                         std::max(part.front().at, changed.front().at),
                                         std::min(part.back().at, changed.back().at)};
                    site.evidence.insert(site.evidence.begin(), own.begin <= own.end ? 1 : 0, own);
                }
                add_statement(i, std::move(site), uses);
            }
        }
    }

    /// For a hunk that adds no statement: the place before this line.
    void add_place(std::uint32_t number, bool removes_code, const Uses& uses) {
        const std::size_t index = statement_from(number);
        const SourceStatement next =
            index < outline_.statements.size() ? outline_.statements[index] : SourceStatement();
        ChangeSite site{file_, number, SiteKind::removal, {}};
        if (next.kind != StatementKind::inert && outline_.tokens[next.first].at.line < number) {
            add_statement(index, std::move(site), uses);
        } else if (next.block != 0 && next.kind != StatementKind::function) {
            add_stand_ins(next.block, index, index, site);
            add(std::move(site));
        } else if (removes_code) {
            patch_.unmeasured.push_back(
                fmt::format("{}:{} (removed outside functions)", patch_.files[file_].path, number));
        }
    }

    void add(ChangeSite site) {
        if (patch_.sites.size() == sites_max) {
            throw Failure(fmt::format("the patch changes more than {} statements", sites_max));
        }
        patch_.sites.push_back(std::move(site));
    }

    PatchSites& patch_;
    std::size_t file_;
    std::string old_text_;
    std::string text_;
    std::vector<SourceToken> old_tokens_;
    SourceOutline outline_;
};

/// Returns the first and last lines of the declarations in namespaces. Those that share a line are
/// merged.
std::vector<std::pair<std::uint32_t, std::uint32_t>> top_level_lines(const SourceOutline& outline) {
    std::vector<std::pair<std::uint32_t, std::uint32_t>> ranges;
    for (const SourceStatement& statement : outline.statements) {
        const std::uint32_t first = outline.tokens[statement.first].at.line;
        const std::uint32_t last = outline.tokens[statement.last].last_line;
        if (ranges.empty() || (statement.top_level && first > ranges.back().second)) {
            ranges.emplace_back(first, last);
        }
        ranges.back().second = last;
    }
    return ranges;
}

}  // namespace

PatchedFile read_patched_file(std::string path, std::string_view diff) {
    PatchedFile file{std::move(path), {}};
    bool in_hunk = false;
    std::uint32_t number = 1;
    while (!diff.empty()) {
        const std::string_view text = diff.substr(0, diff.find('\n'));
        diff.remove_prefix(std::min(text.size() + 1, diff.size()));
        const char mark = text.empty() ? ' ' : text.front();
        if (in_hunk && (mark == ' ' || mark == '+' || mark == '-')) {
            file.lines.push_back({mark, number, std::string(text.substr(text.empty() ? 0 : 1))});
            number += mark == '-' ? 0U : 1U;
        }
        in_hunk |= text.starts_with("@@ ");
    }
    return file;
}

PatchSites sites_of(std::vector<PatchedFile> files) {
    PatchSites patch{std::move(files), {}, {}};
    std::map<std::size_t, SiteFinder> finders;
    SiteFinder::Uses uses;
    for (std::size_t i = 0; i < patch.files.size(); ++i) {
        const std::string& path = patch.files[i].path;
        if ((path.ends_with(".cpp") || path.ends_with(".hpp")) && !patch.files[i].lines.empty()) {
            finders.try_emplace(i, patch, i).first->second.collect_uses(uses);
        } else if (!path.ends_with(".md")) {
            patch.unmeasured.push_back(path);
        }
    }
    for (auto& [index, finder] : finders) {
        finder.find(uses);
    }
    return patch;
}

std::set<std::uint32_t> watched_lines(const PatchSites& patch, std::size_t file) {
    std::set<std::pair<std::uint32_t, std::uint32_t>> ranges;
    for (const ChangeSite& site : patch.sites) {
        for (const SourceSpan& span : site.evidence) {
            if (span.file == file) {
                ranges.emplace(span.begin.line, span.end.line);
            }
        }
    }
    std::set<std::uint32_t> lines;
    for (const auto& [first, last] : ranges) {
        for (std::uint32_t number = first; number <= last; ++number) {
            lines.insert(number);
        }
    }
    return lines;
}

std::string unoptimised_source(const PatchSites& patch, std::size_t file) {
    const std::string text = text_without(patch.files[file], '-');
    const std::set<std::uint32_t> watched = watched_lines(patch, file);
    std::set<std::uint32_t> firsts;
    std::set<std::uint32_t> lasts;
    for (const auto& [first, last] : top_level_lines(outline_of(text))) {
        if (watched.lower_bound(first) != watched.upper_bound(last)) {
            firsts.insert(first);
            lasts.insert(last);
        }
    }
    std::string out;
    for (const DiffLine& each : patch.files[file].lines) {
        if (each.mark == '-') {
            continue;
        }
        if (firsts.contains(each.number)) {
            out += fmt::format("#pragma GCC push_options\n#pragma GCC optimize(\"O0\")\n#line {}\n",
                               each.number);
        }
        out += each.text + "\n";
        if (lasts.contains(each.number)) {
            out += fmt::format("#pragma GCC pop_options\n#line {}\n", each.number + 1);
        }
    }
    return out;
}

}  // namespace squall::harness::compare
