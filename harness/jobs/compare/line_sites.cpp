#include "harness/jobs/compare/line_sites.hpp"

#include <algorithm>
#include <initializer_list>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/compare/code_lines.hpp"

namespace squall::harness::compare {
namespace {

using Keywords = std::initializer_list<std::string_view>;

bool begins_with_keyword(std::string_view text, Keywords keywords) {
    const std::vector<std::string_view> names = names_in(text);
    return !names.empty() && std::ranges::count(keywords, names.front()) > 0;
}

/// Brackets and `else` execute nothing, and tools differ in whether they count them.
bool does_nothing(std::string_view text) {
    return text.find_first_of("\"'`+-*/<>!&|") == text.npos &&
           std::ranges::all_of(names_in(text), [](std::string_view name) {
               return begins_with_keyword(name, {"else", "do", "try", "finally", "const", "var"});
           });
}

bool is_import(const CodeLine& source) {
    return source.indent == 0 &&
           begins_with_keyword(source.text, {"import", "from", "use", "include", "package"});
}

/// The signature of a function can mention `struct`, `interface` or `impl` too.
bool declares_type(std::string_view text) {
    const auto has = [names = names_in(text)](Keywords keywords) {
        return std::ranges::find_first_of(names, keywords) != names.end();
    };
    if (has({"func", "fn", "def"})) {
        return false;
    }
    const bool parameters = text.find('(') != text.npos && !text.starts_with("pub(");
    return has({"class", "interface", "impl", "trait", "mod"}) ||
           (has({"struct", "enum"}) && !parameters);
}

/// Returns whether a name now comes from another place, which changes the lines that use it.
bool rebinds_name(const CodeLine& removed, std::span<const CodeLine> added) {
    const std::vector<std::string_view> before = names_in(removed.text);
    return !before.empty() && std::ranges::any_of(added, [&before](const CodeLine& each) {
        const auto is_kept = [after = names_in(each.text)](std::string_view name) {
            return std::ranges::count(after, name) > 0;
        };
        return is_kept(before.back()) && !std::ranges::all_of(before, is_kept);
    });
}

/// Returns the name that a declaration introduces. Only Go has the type behind it without a colon.
std::string_view introduced_name(std::string_view text, bool go) {
    auto names = names_in(text.substr(0, text.find_first_of("=:;[{<,")));
    std::erase_if(names, [](std::string_view name) {
        return begins_with_keyword(name, {"const", "var", "type", "define"});
    });
    if (names.empty()) {
        return {};
    }
    return go || text.starts_with('#') ? names.front() : names.back();
}

std::string_view extension_of(std::string_view path) {
    return path.substr(std::min(path.rfind('.'), path.size()));
}

class LineSiteFinder {
  public:
    /// The blocks that mention each name.
    using Uses = std::map<std::string, std::vector<SourceSpan>, std::less<>>;

    LineSiteFinder(PatchSites& patch, std::size_t file, const CountedBlocks& blocks)
        : patch_(patch),
          file_(file),
          old_(code_lines(patch.files[file], '-')),
          lines_(code_lines(patch.files[file], '+')),
          counters_(lines_.size()) {
        for (const auto& [begin, counted] : blocks) {
            for (std::size_t i = index_from(begin.line);
                 i < lines_.size() && lines_[i].number <= counted.end.line;
                 ++i) {
                if (!does_nothing(part_between(lines_[i], begin, counted.end))) {
                    counters_[i].push_back({file, begin, begin});
                }
            }
            // Go also counts empty bodies, from the end of their head.
            if (const std::size_t head = index_from(begin.line);
                head < lines_.size() && lines_[head].number == begin.line &&
                begins_body(lines_[head], begin)) {
                bodies_[head] = {file, begin, begin};
            }
        }
    }

    void collect_uses(Uses& uses) const {
        for (std::size_t i = 0; i < lines_.size(); ++i) {
            for (const std::string_view name : names_in(lines_[i].text)) {
                std::vector<SourceSpan>& spans = uses[std::string(name)];
                spans.insert(spans.end(), counters_[i].begin(), counters_[i].end());
                // A `case` of Go has no counter of its own.
                if (bodies_.contains(i)) {
                    spans.push_back(bodies_.at(i));
                }
            }
        }
    }

    void find(const Uses& uses) {
        const auto changed_end = [](const std::vector<CodeLine>& all, std::size_t i) {
            while (i < all.size() && all[i].changed) {
                ++i;
            }
            return i;
        };
        for (std::size_t old = 0, now = 0; old <= old_.size(); ++old, ++now) {
            const std::size_t old_end = changed_end(old_, old);
            const std::size_t end = changed_end(lines_, now);
            add_hunk(std::span(old_).subspan(old, old_end - old), now, end, uses);
            old = old_end;
            now = end;
            // Opening or closing a comment changes the code on lines that the diff does not mark.
            if ((old < old_.size() ? old_[old].number : 0) !=
                (now < lines_.size() ? lines_[now].number : 0)) {
                patch_.unmeasured.push_back(path() + " (code commented in or out)");
                return;
            }
        }
    }

  private:
    static constexpr std::size_t no_line = SIZE_MAX;

    static std::string_view part_between(const CodeLine& source,
                                         SourcePosition begin,
                                         SourcePosition end) {
        const auto offset = [&](SourcePosition at) {
            const std::size_t first = source.indent + 1;
            return std::clamp<std::size_t>(at.column, first, first + source.text.size()) - first;
        };
        const std::size_t to = end.line == source.number ? offset(end) : source.text.size();
        const std::size_t from = begin.line == source.number ? offset(begin) : 0;
        return std::string_view(source.text).substr(from, to - std::min(from, to));
    }

    static bool begins_body(const CodeLine& head, SourcePosition begin) {
        return begin.column > 1 && does_nothing(part_between(head, begin, {}));
    }

    [[nodiscard]] const std::string& path() const { return patch_.files[file_].path; }

    [[nodiscard]] std::size_t index_from(std::uint32_t number) const {
        return static_cast<std::size_t>(
            std::ranges::lower_bound(lines_, number, {}, &CodeLine::number) - lines_.begin());
    }

    /// Returns the last line before `index` that has less than this indentation.
    [[nodiscard]] std::size_t head_of(std::size_t index, std::size_t indent) const {
        while (indent > 0 && index-- > 0) {
            if (lines_[index].indent < indent) {
                return index;
            }
        }
        return no_line;
    }

    /// Only types and groups of declarations enclose lines that are no statements.
    [[nodiscard]] bool in_function(std::size_t index, std::size_t indent) const {
        for (std::size_t head = head_of(index, indent); head != no_line;
             head = head_of(head, lines_[head].indent)) {
            const std::string& text = lines_[head].text;
            if (!is_import(lines_[head]) && !text.starts_with("const ") &&
                !text.starts_with("var ") && !declares_type(text)) {
                return true;
            }
        }
        return false;
    }

    /// Returns the counter of the next statement of the block at the place before `index`, or else
    /// that of the previous one.
    [[nodiscard]] std::vector<SourceSpan> stand_in(std::size_t index, std::size_t indent) const {
        for (std::size_t i = index; i < lines_.size() && lines_[i].indent >= indent; ++i) {
            if (!counters_[i].empty()) {
                return {counters_[i].front()};
            }
        }
        for (std::size_t i = index; i-- > 0;) {
            if (lines_[i].indent < indent && bodies_.contains(i)) {
                return {bodies_.at(i)};
            }
            // Code before a jump can run without the place behind it.
            if (lines_[i].indent < indent ||
                begins_with_keyword(lines_[i].text,
                                    {"return", "break", "continue", "raise", "throw", "goto"})) {
                break;
            }
            if (lines_[i].indent == indent && !counters_[i].empty()) {
                return {counters_[i].front()};
            }
        }
        return {};
    }

    /// Returns the counter of the statement that the place before `index` is in the middle of.
    [[nodiscard]] std::vector<SourceSpan> continued(std::size_t index, std::size_t indent) const {
        constexpr std::string_view open_ends = ",([\\&|+-*=.";
        for (std::size_t i = index; i-- > 0 && open_ends.find(lines_[i].text.back()) != no_line;) {
            if (lines_[i].indent < indent && !counters_[i].empty()) {
                return {counters_[i].back()};
            }
        }
        return {};
    }

    void add_line(std::size_t index, const Uses& uses) {
        const CodeLine& source = lines_[index];
        const std::size_t head = head_of(index, source.indent);
        if (is_import(source) || (head != no_line && is_import(lines_[head]))) {
            return;
        }
        for (const SourceSpan& counter : counters_[index]) {
            patch_.sites.push_back({file_, source.number, SiteKind::code, {counter}});
        }
        if (!counters_[index].empty() || does_nothing(source.text)) {
            return;
        }
        ChangeSite site{file_, source.number, SiteKind::code, continued(index, source.indent)};
        const bool has_body = bodies_.contains(index) || (index + 1 < lines_.size() &&
                                                          lines_[index + 1].indent > source.indent);
        if (site.evidence.empty() && has_body) {
            site.evidence = stand_in(index + 1, source.indent + 1);
        }
        const bool statement = in_function(index, source.indent);
        // The compiler may have left out a conditional statement, although its neighbours ran.
        const bool conditional = index > 0 && lines_[index - 1].text.starts_with("#[cfg");
        if (site.evidence.empty() && statement && !has_body && !conditional) {
            site.evidence = stand_in(index, source.indent);
        } else if (site.evidence.empty() && !statement) {
            site.kind = SiteKind::declaration;
            const auto found = uses.find(introduced_name(source.text, path().ends_with(".go")));
            site.evidence = found == uses.end() ? site.evidence : found->second;
        }
        patch_.sites.push_back(std::move(site));
    }

    [[nodiscard]] std::string without_layout(std::span<const CodeLine> some) const {
        std::string text;
        for (const CodeLine& each : some) {
            text += path().ends_with(".py") ? fmt::format("\n{}", each.indent) : "";
            const bool quotes = each.text.find_first_of("\"'`") != std::string::npos;
            std::ranges::copy_if(each.text, std::back_inserter(text), [quotes](char c) {
                return quotes || (c != ' ' && c != '\t');
            });
        }
        return text;
    }

    void add_hunk(std::span<const CodeLine> removed,
                  std::size_t begin,
                  std::size_t end,
                  const Uses& uses) {
        const auto added = std::span<const CodeLine>(lines_).subspan(begin, end - begin);
        if (without_layout(removed) == without_layout(added)) {
            return;
        }
        const std::size_t known = patch_.sites.size();
        for (std::size_t i = begin; i < end; ++i) {
            add_line(i, uses);
        }
        if (patch_.sites.size() > known) {
            return;
        }
        const CodeLine& first = removed.empty() ? added.front() : removed.front();
        ChangeSite site{file_, first.number, SiteKind::removal, continued(begin, first.indent)};
        if (!site.evidence.empty() || in_function(begin, first.indent)) {
            // The remaining arms run exactly when a removed one would not.
            const bool arm = std::ranges::any_of(removed, [&](const CodeLine& each) {
                return (&each == &first || each.indent < first.indent) &&
                       (each.text.find(" => ") != std::string::npos ||
                        begins_with_keyword(
                            each.text, {"else", "elif", "case", "default", "catch", "except"}));
            });
            if (site.evidence.empty() && !arm) {
                site.evidence = stand_in(begin, first.indent);
            }
            patch_.sites.push_back(std::move(site));
        } else if (!std::ranges::all_of(removed, is_import)) {
            patch_.unmeasured.push_back(
                fmt::format("{}:{} (removed outside functions)", path(), first.number));
        } else if (std::ranges::any_of(
                       removed, [&](const CodeLine& each) { return rebinds_name(each, added); })) {
            patch_.unmeasured.push_back(
                fmt::format("{}:{} (replaced import)", path(), first.number));
        }
    }

    PatchSites& patch_;
    std::size_t file_;
    std::vector<CodeLine> old_;
    std::vector<CodeLine> lines_;
    std::vector<std::vector<SourceSpan>> counters_;  ///< Of the code on each of `lines_`.
    std::map<std::size_t, SourceSpan> bodies_;       ///< By the index of their head.
};

}  // namespace

bool is_test_or_document(const std::string& path) {
    const std::string whole = "/" + path + "\n";
    return std::ranges::any_of(
        Keywords{"/test/",
                 "/tests/",
                 "/testdata/",
                 "/test_",
                 "_test.",
                 "/docs/",
                 "/.git",
                 ".md\n",
                 ".rst\n",
                 "/LICENSE"},
        [&](std::string_view part) { return whole.find(part) != whole.npos; });
}

ProbeMap line_probes(std::vector<PatchedFile> files, const LineProfile& profile) {
    PatchSites patch{std::move(files), {}, {}};
    std::vector<Probe> probes;
    std::vector<LineSiteFinder> finders;
    LineSiteFinder::Uses uses;
    for (std::size_t i = 0; i < patch.files.size(); ++i) {
        const std::string& path = patch.files[i].path;
        // A source file that has only declarations is in no profile.
        const bool source = std::ranges::any_of(profile, [&](const auto& covered) {
            return covered.first == path || (!extension_of(path).empty() &&
                                             extension_of(covered.first) == extension_of(path));
        });
        if (!source || patch.files[i].lines.empty()) {
            patch.unmeasured.push_back(path);
            continue;
        }
        const CountedBlocks blocks = profile.contains(path) ? profile.at(path) : CountedBlocks();
        finders.emplace_back(patch, i, blocks).collect_uses(uses);
        for (const auto& [begin, counted] : blocks) {
            probes.push_back({.file = i, .at = begin});
        }
    }
    for (LineSiteFinder& finder : finders) {
        finder.find(uses);
    }
    return {std::move(patch), std::move(probes)};
}

}  // namespace squall::harness::compare
