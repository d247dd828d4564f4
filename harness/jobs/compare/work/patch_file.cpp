#include "harness/jobs/compare/work/patch_file.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/compare/changes.hpp"
#include "harness/support/failure.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare::work {

namespace {

/// What `git apply` complains of: for every hunk that does not fit, its file and line.
std::string obstacles(const std::string& text) {
    constexpr std::string_view failed = "error: patch failed: ";
    constexpr std::size_t named_max = 5;
    std::vector<std::string> found;
    std::istringstream in(text);
    for (std::string line; std::getline(in, line);) {
        const std::size_t colon = line.rfind(':');
        if (line.starts_with(failed) && colon > failed.size()) {
            found.push_back(
                fmt::format("its hunk at line {} of {} does not apply",
                            history::printable(line.substr(colon + 1)),
                            history::printable(line.substr(failed.size(), colon - failed.size()))));
        }
    }
    if (found.empty()) {
        return history::printable(text.substr(0, text.find('\n')));
    }
    const std::size_t more = found.size() - std::min(found.size(), named_max);
    found.resize(found.size() - more);
    return fmt::format(
        "{}{}", fmt::join(found, ", "), more > 0 ? fmt::format(", and {} more", more) : "");
}

/// A patch in UTF-16 is what PowerShell makes of `git diff > x.patch`.
bool is_utf16(std::string_view text) {
    return text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF");
}

}  // namespace

PatchText read_patch(const std::string& file) {
    const std::string obstacle = history::obstacle_to_reading(file);
    if (!obstacle.empty()) {
        throw UsageError(fmt::format("--patch: {}", obstacle));
    }
    if (std::filesystem::file_size(file) > compare::diff_bytes_max) {
        throw UsageError(
            fmt::format("--patch: {} is longer than {} MiB", file, compare::diff_bytes_max >> 20U));
    }
    std::ifstream in(file, std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(in), {}};
    if (is_utf16(text)) {
        throw UsageError(
            fmt::format("--patch: {} is in UTF-16, as PowerShell writes what is sent to a file; "
                        "write it with git diff --output=my.patch",
                        file));
    }
    return patch_text(text);
}

std::string fitting_strip(const std::string& name,
                          const std::vector<int>& strips,
                          const std::string& base,
                          const std::function<os::ToolResult(const std::string&)>& try_flag) {
    std::string problem;
    for (const int strip : strips) {
        std::string flag = fmt::format("-p{}", strip);
        const os::ToolResult check = try_flag(flag);
        if (check.code == 0) {
            return flag;
        }
        // Of paths that there are, one learns more than of others.
        const bool found = check.output.find("error: patch failed: ") != std::string::npos ||
                           check.output.find(": already exists in ") != std::string::npos;
        if (problem.empty() || found) {
            problem = obstacles(check.output);
        }
        if (found) {
            break;
        }
    }
    throw UsageError(
        fmt::format("--patch: {} does not apply to {}: {}; rebase it, or name the revision that it "
                    "was made for with --base",
                    name,
                    base,
                    problem));
}

std::string adaptation_words(const PatchText& patch, const std::string& strip) {
    std::vector<std::string> adapted = patch.adapted;
    if (strip != "-p1") {
        adapted.emplace_back(strip == "-p0" ? "its paths without a/ and b/ were accepted"
                                            : "leading directories were removed from its paths");
    }
    return adapted.empty() ? ""
                           : fmt::format("the patch was adapted: {}", fmt::join(adapted, ", "));
}

}  // namespace squall::harness::compare::work
