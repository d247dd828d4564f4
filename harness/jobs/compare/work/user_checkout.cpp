#include "harness/jobs/compare/work/user_checkout.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <boost/algorithm/string/replace.hpp>
#include <fmt/format.h>

#include "harness/jobs/compare/changes.hpp"
#include "harness/jobs/compare/work/patch_file.hpp"
#include "harness/jobs/experiment/program_files.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/remark.hpp"
#include "harness/systems/services/launch.hpp"

namespace squall::harness::compare::work {

namespace {

namespace fs = std::filesystem;

constexpr std::chrono::hours commit_build_limit{2};

std::vector<std::string> listed_paths(const std::string& output) {
    std::vector<std::string> paths;
    std::istringstream list(output);
    for (std::string path; std::getline(list, path, '\0');) {
        paths.push_back(path);
    }
    return paths;
}

}  // namespace

UserCheckout::UserCheckout(const std::string& tree,
                           const std::atomic<int>& stop_requests,
                           const std::string& directory)
    : stop_requests_(stop_requests),
      root_(directory),
      tree_(fs::absolute(tree)),
      log_(tree_ + ".log") {
    root_ =
        git({"rev-parse", "--show-toplevel"},
            (directory == "." ? "the current directory" : directory) + " is in no git checkout");
    root_.resize(root_.find_last_not_of('\n') + 1);
    // It reads the objects of the user's repository, in which nothing is registered.
    git({"clone", "--quiet", "--shared", "--no-checkout", root_, tree_}, "git clone");
}

UserCheckout::Commit UserCheckout::commit(const std::string& name, const std::string& revision) {
    std::string line = git({"log", "-1", "--format=%H %s", "--end-of-options", revision, "--"},
                           fmt::format("{}: there is no commit \"{}\"", name, revision));
    line.resize(line.find_last_not_of('\n') + 1);
    return {line.substr(0, line.find(' ')), line.substr(line.find(' ') + 1)};
}

std::vector<UserCheckout::Commit> UserCheckout::commits(const std::string& good,
                                                        const std::string& bad) {
    std::vector<Commit> commits{commit("GOOD", good)};
    const std::string last = commit("BAD", bad).id;
    const std::string between = git(
        {"log", "--first-parent", "--reverse", "--format=%H %s", commits.front().id + ".." + last},
        "git log");
    std::istringstream lines(between);
    for (std::string line; std::getline(lines, line);) {
        commits.push_back({line.substr(0, line.find(' ')), line.substr(line.find(' ') + 1)});
    }
    if (commits.size() < 2 || commits.back().id != last) {
        throw UsageError(fmt::format("BAD: {} does not come after {}", bad, good));
    }
    const std::string parents = git({"log", "-1", "--format=%P", commits[1].id, "--"}, "git log");
    if (!parents.starts_with(commits.front().id)) {
        const std::string common =
            git({"merge-base", commits.front().id, last}, "the two have no common commit");
        throw UsageError(
            fmt::format("GOOD: {} does not come after {} along first parents; name a commit before "
                        "they diverge, such as {}",
                        bad,
                        good,
                        common.substr(0, 10)));
    }
    return commits;
}

std::optional<std::string> UserCheckout::build(const Commit& commit,
                                               const std::string& command,
                                               const std::string& patch_file) {
    git({"-C", tree_, "checkout", "--quiet", "--force", "--detach", commit.id}, "git checkout");
    content_ = commit.id;
    if (!patch_file.empty()) {
        apply(patch_file);
        std::istringstream(git({"-C", tree_, "write-tree"}, "git write-tree")) >> content_;
        // The user's build may look for the patch with `git diff`.
        git({"-C", tree_, "reset", "--quiet"}, "git reset");
    }
    const os::ToolResult result =
        os::run_tool({.words = {"sh", "-c", "cd \"$0\" && " + command, tree_},
                      .log = log_,
                      .limit = commit_build_limit,
                      .stop_requests = &stop_requests_});
    return result.code == 0 ? std::nullopt : std::optional(result.output);
}

void UserCheckout::apply(const std::string& patch_file) {
    // Git applies all of a patch or nothing, so a failed attempt leaves the tree unchanged.
    const auto attempt = [this](const std::string& file, const std::string& strip) {
        return os::run_tool(
            {.words = {"git", "-C", tree_, "apply", "--index", strip, "--", fs::absolute(file)},
             .log = log_,
             .stop_requests = &stop_requests_});
    };
    try {
        const PatchText patch = read_patch(patch_file);
        const std::string path = tree_ + ".patch";
        std::ofstream(path, std::ios::binary) << patch.text;
        const std::string strip =
            fitting_strip(patch_file, patch.strips, "the base", [&](const std::string& flag) {
                return attempt(path, flag);
            });
        if (const std::string words = adaptation_words(patch, strip); !words.empty()) {
            remark("squall: {}\n", words);
        }
    } catch (const UsageError&) {
        // The user's sources may have CRLF themselves, and git accepts a patch of any size.
        if (attempt(patch_file, "-p1").code != 0) {
            throw;
        }
    }
}

std::vector<std::string> UserCheckout::files() {
    return listed_paths(
        git({"-C", tree_, "ls-tree", "-r", "--name-only", "-z", content_}, "git ls-tree"));
}

std::vector<std::string> UserCheckout::changed_since(const std::string& base) {
    return listed_paths(git({"-C", tree_, "diff-tree", "-r", "--name-only", "-z", base, content_},
                            "git diff-tree"));
}

std::string UserCheckout::whole_diff(const std::string& base, const std::string& path) {
    const std::string context = fmt::format("-U{}", diff_bytes_max);
    return git({"-C", tree_, "diff-tree", "-r", context, base, content_, "--", ":(literal)" + path},
               "git diff-tree");
}

std::string UserCheckout::moved(const std::string& path) const {
    const std::string full = path.empty() ? path : fs::absolute(path).lexically_normal().string();
    const bool inside = full.starts_with(root_ + "/") && !full.starts_with(tree_ + "/");
    return inside ? tree_ + full.substr(root_.size()) : path;
}

Plan UserCheckout::moved(Plan plan) const {
    const auto move_text = [this](const std::string& text) {
        return text.find(tree_) != text.npos
                   ? text
                   : boost::replace_all_copy(text, root_ + "/", tree_ + "/");
    };
    for (std::string& word : plan.program) {
        std::error_code ignored;
        const bool file = !word.empty() && (fs::is_regular_file(word, ignored) ||
                                            fs::is_regular_file(moved(word), ignored));
        word = file ? moved(word) : move_text(word);
    }
    plan.service = move_text(plan.service);
    plan.service_file = moved(plan.service_file);
    return plan;
}

bool UserCheckout::runs_own_files(const std::string& flag, const Plan& plan) const {
    Plan current = plan;
    current.upgrade_from.clear();
    current.model_program.clear();  // One model checks all revisions.
    for (const fs::path& file : experiment::program_files(current)) {
        if (moved(file.string()) != file.string()) {
            throw UsageError(fmt::format(
                "{}: every revision would run {} of your working copy; name it by an absolute path "
                "or with {{folder}}",
                flag,
                file.string()));
        }
    }
    return std::ranges::any_of(services::node_words(current), [this](const std::string& word) {
        return word.find(tree_) != word.npos;
    });
}

void UserCheckout::refuse(const std::string& flag, const Plan& plan) {
    throw UsageError(
        fmt::format("{}: its program {} is not in this repository, so every revision would run the "
                    "same; name the built files by their path{}",
                    flag,
                    plan.program.front(),
                    plan.facts().build_path_hint));
}

std::string UserCheckout::git(std::vector<std::string> words, const std::string& problem) {
    words.insert(words.begin(), {"git", "-C", root_});
    const os::ToolResult result =
        os::run_tool({.words = std::move(words), .log = log_, .stop_requests = &stop_requests_});
    if (result.code != 0) {
        throw UsageError(fmt::format("{}: {}", problem, result.output));
    }
    return result.output;
}

}  // namespace squall::harness::compare::work
