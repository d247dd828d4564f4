#include "harness/jobs/suite/work/subject.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <set>
#include <string_view>
#include <system_error>
#include <tuple>
#include <unistd.h>

#include <fmt/format.h>

#include "harness/jobs/experiment/process_run.hpp"
#include "harness/jobs/experiment/program_files.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/experiment/version.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/tier.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite::work {
namespace {

namespace fs = std::filesystem;

std::string version_said(const suite::Program& program, const std::string& suite_path) {
    constexpr auto patience = std::chrono::seconds(30);
    constexpr std::size_t shown_max = 300;
    const fs::path log =
        fs::temp_directory_path() / fmt::format("squall-version-{}.log", ::getpid());
    const os::ToolResult result = os::run_tool({.words = {"sh", "-c", program.plan.version_command},
                                                .log = log.string(),
                                                .limit = patience});
    std::error_code ignored;
    fs::remove(log, ignored);
    if (result.code != 0) {
        throw UsageError(fmt::format("{}: program.{}.version_command ended with exit code {}: {}",
                                     suite_path,
                                     program.name,
                                     result.code,
                                     history::printable(result.output.substr(0, shown_max))));
    }
    return result.output;
}

}  // namespace

Subject subject_of(const suite::SuiteFile& file,
                   const std::string& suite_path,
                   const std::vector<suite::Cell>& cells) {
    Subject subject;
    using Words = std::vector<std::string>;
    std::set<Words> commands;
    std::set<std::tuple<Words, Words, std::string>> programs;
    for (const suite::Cell& cell : cells) {
        if (cell.like.starts_programs(cell.tier)) {
            commands.insert(experiment::node_command(cell.like, ""));
            if (programs.emplace(cell.like.program, cell.like.upgrade_from, cell.like.service)
                    .second) {
                subject.fingerprint.add_program(cell.like);
            }
        }
    }
    for (const auto& command : commands) {
        subject.fingerprint.add_command(command);
    }
    for (const suite::Program& program : file.programs) {
        if (!program.plan.version_command.empty() && commands.contains(program.plan.program)) {
            const std::string& said = subject.said[program.name] =
                version_said(program, suite_path);
            subject.fingerprint.add("the output of version_command for " + program.name, said);
        }
    }
    return subject;
}

namespace {

/// What the version command of the cell's program said; empty: there is none.
std::string said_of(const suite::Cell& cell, const suite::SuiteFile& file, const Subject& subject) {
    for (const suite::Program& program : file.programs) {
        const auto said = subject.said.find(program.name);
        if (said != subject.said.end() && !cell.like.program.empty() &&
            program.plan.program == cell.like.program) {
            return said->second;
        }
    }
    return "";
}

/// Content, arguments and what is switched on.
std::string identity_of(const suite::Cell& cell,
                        const std::string& version,
                        const std::string& said) {
    std::string all = version + "\n" + said + "\n" + cell.like.bug + "\n" + cell.like.service;
    const std::vector<std::string> words = cell.like.starts_programs(cell.tier)
                                               ? experiment::node_command(cell.like, "")
                                               : std::vector{os::own_program()};
    for (const auto& [name, value] : cell.like.host_settings) {
        all += fmt::format("\n{}={}", name, value);
    }
    for (const std::string& word : words) {
        std::error_code ignored;
        all += "\n" + word;
        if (fs::is_regular_file(word, ignored)) {
            all += " " + experiment::hash_of_file(word);
        }
    }
    for (const fs::path& file : experiment::program_files(cell.like)) {
        if (std::ranges::count(words, file.string()) == 0) {
            all += "\n" + experiment::hash_of_file(file);
        }
    }
    return experiment::hash_text(all);
}

JudgedProgram judged_program(const suite::Cell& cell,
                             const std::string& said,
                             const std::string& directory) {
    JudgedProgram program;
    program.folder = fs::path(os::own_program()).parent_path().string();
    for (const std::string& word : cell.like.program) {
        std::error_code ignored;
        if (fs::is_regular_file(word, ignored)) {
            program.folder = fs::absolute(word).parent_path().string();
        }
    }
    if (!cell.like.service_file.empty() && cell.like.program.size() > 1 &&
        cell.like.program[1].starts_with("{folder}")) {
        program.folder = fs::path(cell.like.service_file).parent_path().string();
    }
    program.tested.version = experiment::version_line(said);
    if (program.tested.version.empty() && cell.like.starts_programs(cell.tier)) {
        const auto found = experiment::find_tested_system(cell.like, directory).tested;
        program.tested.version = found ? found->version : "";
        // A shipped host changes with Squall, so only its library's version is of interest.
        if (found && !found->library.empty() && !cell.like.library.system.empty()) {
            program.tested.version = found->library;
        }
    }
    if (program.tested.version.empty()) {
        program.tested.version = experiment::version();  // Squall's own Raft.
    }
    program.tested.identity = identity_of(cell, program.tested.version, said);
    return program;
}

/// What git may know a version by: the commit in it, or all of it but the mark of a changed tree.
std::string revision_in(const std::string& version) {
    constexpr std::size_t shortest = 6;
    constexpr std::string_view hexadecimal = "0123456789abcdef";
    constexpr std::string_view plain =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ._-/";
    std::string best;
    for (std::size_t begin = 0; begin < version.size();) {
        const std::size_t end =
            std::min(version.find_first_not_of(hexadecimal, begin), version.size());
        const bool starts = begin == 0 ||
                            std::isalnum(static_cast<unsigned char>(version[begin - 1])) == 0 ||
                            version[begin - 1] == 'g';
        const bool ends =
            end == version.size() || std::isalnum(static_cast<unsigned char>(version[end])) == 0;
        if (starts && ends && end - begin >= shortest) {
            best = version.substr(begin, end - begin);
        }
        begin = end + 1;
    }
    if (!best.empty()) {
        return best;
    }
    const std::string tag = version.substr(0, version.rfind("-dirty"));
    return tag.starts_with('-') || tag.find_first_not_of(plain) != std::string::npos ? "" : tag;
}

}  // namespace

std::vector<JudgedProgram> judged_programs(const suite::SuiteFile& file,
                                           const Subject& subject,
                                           const std::vector<suite::Cell>& cells,
                                           const std::string& directory) {
    std::map<std::tuple<Tier, std::vector<std::string>, std::string, std::string>, JudgedProgram>
        known;
    std::vector<JudgedProgram> programs;
    for (const suite::Cell& cell : cells) {
        const auto [found, fresh] = known.try_emplace(
            {cell.tier, cell.like.program, cell.like.service, cell.like.bug}, JudgedProgram{});
        if (fresh) {
            found->second = judged_program(cell, said_of(cell, file, subject), directory);
        }
        programs.push_back(found->second);
    }
    return programs;
}

std::optional<std::uint64_t> commits_between(const std::string& earlier,
                                             const std::string& later,
                                             const std::string& folder,
                                             const std::string& directory) {
    constexpr auto patience = std::chrono::seconds(5);
    const std::string from = revision_in(earlier);
    const std::string to = revision_in(later);
    if (from.empty() || to.empty() || from == to) {
        return std::nullopt;
    }
    try {
        const std::string log = directory + "/git.log";
        const os::ToolResult git = os::run_tool(
            {.words = {"git", "-C", folder, "rev-list", "--count", from + ".." + to, "--"},
             .environment = {{"GIT_OPTIONAL_LOCKS", "0"}},
             .log = log,
             .limit = patience});
        std::error_code ignored;
        fs::remove(log, ignored);
        std::uint64_t commits = 0;
        const char* end = git.output.data() + git.output.size();
        const bool number =
            std::from_chars(git.output.data(), end, commits).ec == std::errc{} && commits > 0;
        return git.code == 0 && number ? std::optional(commits) : std::nullopt;
    } catch (const Failure&) {
        return std::nullopt;  // A summary does without it.
    }
}

}  // namespace squall::harness::suite::work
