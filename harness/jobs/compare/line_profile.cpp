#include "harness/jobs/compare/line_profile.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "harness/jobs/compare/code_lines.hpp"
#include "harness/support/failure.hpp"
#include "history/number_text.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare {
namespace {

/// Removes the text through the next separator, and returns it without surrounding blanks.
std::string_view cut_field(std::string_view& rest, char separator) {
    const std::string_view field = rest.substr(0, rest.find(separator));
    rest.remove_prefix(std::min(field.size() + 1, rest.size()));
    return without_blanks(field);
}

template <typename Number>
bool cut_number(std::string_view& rest, char separator, Number& number) {
    const auto parsed = history::parse_number<Number>(cut_field(rest, separator));
    number = parsed.value_or(0);
    return parsed.has_value();
}

bool add_go_line(std::string_view text, LineProfile& profile) {
    const std::size_t colon = text.rfind(':');
    std::string_view rest = text.substr(colon + 1);
    SourcePosition begin;
    SourcePosition end;
    std::uint64_t statements = 0;
    std::uint64_t executions = 0;
    if (colon == text.npos || !cut_number(rest, '.', begin.line) ||
        !cut_number(rest, ',', begin.column) || !cut_number(rest, '.', end.line) ||
        !cut_number(rest, ' ', end.column) || !cut_number(rest, ' ', statements) ||
        !cut_number(rest, '\n', executions)) {
        return false;
    }
    CountedBlock& counted = profile[std::string(text.substr(0, colon))][begin];
    counted = {end, counted.count + executions};
    return true;
}

/// A checksum may follow the count.
bool add_lcov_line(std::string_view rest, CountedBlocks* file) {
    std::uint32_t number = 0;
    std::uint64_t executions = 0;
    if (file == nullptr || !cut_number(rest, ',', number) || !cut_number(rest, ',', executions)) {
        return false;
    }
    CountedBlock& counted = (*file)[{number, 1}];
    counted = {{number, UINT32_MAX}, counted.count + executions};
    return true;
}

std::string_view last_component(std::string_view path) {
    return path.substr(path.rfind('/') + 1);
}

using PathPrefixes = std::pair<std::string_view, std::string_view>;

/// Returns both paths without the components that they share at the end.
PathPrefixes prefixes_of(std::string_view name, std::string_view path) {
    while (!name.empty() && !path.empty() && last_component(name) == last_component(path)) {
        const std::size_t shared = last_component(name).size() + 1;
        name.remove_suffix(std::min(shared, name.size()));
        path.remove_suffix(std::min(shared, path.size()));
    }
    return {name, path};
}

}  // namespace

void add_text_profile(std::string_view text, LineProfile& profile) {
    text.remove_prefix(text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
    bool go = false;
    CountedBlocks* file = nullptr;
    for (std::size_t number = 1; !text.empty(); ++number) {
        const std::string_view row = cut_field(text, '\n');
        bool understood = true;
        if (row.starts_with("mode: ")) {
            go = true;
        } else if (go) {
            understood = row.empty() || add_go_line(row, profile);
        } else if (row.starts_with("SF:")) {
            file = &profile[std::string(without_blanks(row.substr(3)))];
        } else if (row.starts_with("DA:")) {
            understood = add_lcov_line(row.substr(3), file);
        } else if (row == "end_of_record") {
            file = nullptr;
        }
        if (!understood) {
            throw Failure(fmt::format(R"(line {}: "{}" should be {})",
                                      number,
                                      history::printable(row),
                                      go ? "FILE:LINE.COLUMN,LINE.COLUMN STATEMENTS COUNT"
                                         : "DA:LINE,COUNT between SF:FILE and end_of_record"));
        }
    }
    if (file != nullptr) {
        throw Failure("the last end_of_record is missing; close the file before exiting");
    }
}

std::map<std::string, std::string> profile_names(const LineProfile& profile,
                                                 const std::string& root,
                                                 const std::vector<std::string>& paths) {
    std::map<std::string_view, std::vector<std::string_view>> by_file_name;
    for (const std::string& path : paths) {
        by_file_name[last_component(path)].push_back(path);
    }
    std::map<std::string, std::string> names;
    std::map<PathPrefixes, std::map<std::string_view, std::string_view>> candidates;
    for (const auto& [name, blocks] : profile) {
        if (name.starts_with(root + "/")) {
            names[name.substr(root.size() + 1)] = name;
        } else if (!name.starts_with('/')) {
            for (const std::string_view path : by_file_name[last_component(name)]) {
                candidates[prefixes_of(name, path)][path] = name;
            }
        }
    }
    const auto best = std::ranges::max_element(
        candidates, {}, [](const auto& candidate) { return candidate.second.size(); });
    if (best == candidates.end()) {
        return names;
    }
    // Another package shares a few file names by chance, but not most of its own.
    const auto under_prefix = std::ranges::count_if(profile, [&](const auto& file) {
        return !file.first.starts_with('/') && file.first.starts_with(best->first.first);
    });
    if (2 * std::ssize(best->second) > under_prefix) {
        names.insert(best->second.begin(), best->second.end());
    }
    return names;
}

}  // namespace squall::harness::compare
