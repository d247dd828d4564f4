#include "harness/jobs/compare/work/trees.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/jobs/compare/work/patch_file.hpp"
#include "harness/support/failure.hpp"
#include "history/text_input.hpp"

namespace squall::harness::compare::work {
namespace {

namespace fs = std::filesystem;
using history::printable;

std::string first_line(const std::string& text) {
    return text.substr(0, text.find('\n'));
}

/// "a\0b\0"
std::vector<std::string> split_names(const std::string& text) {
    std::vector<std::string> found;
    std::size_t begin = 0;
    for (std::size_t end = text.find('\0'); end != text.npos; end = text.find('\0', begin)) {
        found.push_back(text.substr(begin, end - begin));
        begin = end + 1;
    }
    return found;
}

}  // namespace

GitCheckout::GitCheckout(std::string scratch, const std::atomic<int>& stop_requests)
    : scratch_(std::move(scratch)), stop_requests_(stop_requests), root_(1, '.') {
    fs::create_directories(scratch_ + "/objects");
    const os::ToolResult top = git({"rev-parse", "--show-toplevel"});
    if (top.code != 0) {
        throw UsageError(
            fmt::format("this is not a git checkout: {}; run squall compare inside one, or name "
                        "two programs with --base-cmd and --patch-cmd",
                        first_line(top.output)));
    }
    root_ = first_line(top.output);
    objects_ = first_line(must({"rev-parse", "--path-format=absolute", "--git-path", "objects"}));
}

os::ToolResult GitCheckout::git(std::vector<std::string> words,
                                const std::string& index,
                                const std::string& files) {
    words.insert(words.begin(), {"git", "-C", root_, "-c", "core.quotePath=false"});
    os::ToolCall call{.words = std::move(words),
                      .environment = {{"LC_ALL", "C"}, {"GIT_OPTIONAL_LOCKS", "0"}},
                      .log = scratch_ + "/git.log",
                      .stop_requests = &stop_requests_};
    if (!objects_.empty()) {
        call.environment["GIT_OBJECT_DIRECTORY"] = scratch_ + "/objects";
        call.environment["GIT_ALTERNATE_OBJECT_DIRECTORIES"] = objects_;
    }
    if (!index.empty()) {
        call.environment["GIT_INDEX_FILE"] =
            index.starts_with('/') ? index : fmt::format("{}/{}", scratch_, index);
    }
    if (!files.empty()) {
        call.environment["GIT_WORK_TREE"] = files;
    }
    os::ToolResult result = os::run_tool(call);
    if (result.code == 127) {
        throw Failure("git is not installed; apt-get install git");
    }
    return result;
}

std::string GitCheckout::must(std::vector<std::string> words,
                              const std::string& index,
                              const std::string& files) {
    // Not "-c" of a setting.
    std::size_t at = 0;
    while (at + 2 < words.size() && words[at] == "-c") {
        at += 2;
    }
    const std::string what = words[at];
    os::ToolResult answer = git(std::move(words), index, files);
    if (answer.code != 0) {
        throw Failure(fmt::format("git {}: {}", what, printable(first_line(answer.output))));
    }
    return std::move(answer.output);
}

std::string GitCheckout::commit_of(const std::string& flag, const std::string& revision) {
    const os::ToolResult answer = git({"rev-parse",
                                       "--verify",
                                       "--quiet",
                                       "--end-of-options",
                                       fmt::format("{}^{{commit}}", revision)});
    if (answer.code != 0) {
        throw UsageError(
            fmt::format("{}: \"{}\" is not a revision of {}{}; `git log --oneline` lists some",
                        flag,
                        printable(revision),
                        root_,
                        flag == "--patch" ? ", and not a file either" : ""));
    }
    return first_line(answer.output);
}

void GitCheckout::require_project(const std::string& flag, const std::string& tree) {
    for (const char* file : {"raft/CMakeLists.txt", "harness/CMakeLists.txt"}) {
        if (git({"cat-file", "-e", fmt::format("{}:{}", tree, file)}).code != 0) {
            throw UsageError(
                fmt::format("{}: contains no {}, so it is not Squall's own Raft; to compare "
                            "another Raft, name two programs with --base-cmd and --patch-cmd",
                            flag,
                            file));
        }
    }
}

std::vector<std::string> GitCheckout::changed_paths(std::vector<std::string> words) {
    words.insert(words.begin(), {"diff", "--name-only", "-z", "--no-renames"});
    return split_names(must(std::move(words)));
}

void GitCheckout::apply_file(const std::string& file, CompareTrees& trees) {
    const compare::PatchText patch = read_patch(file);
    const std::string path = scratch_ + "/as-read.patch";
    std::ofstream(path, std::ios::binary) << patch.text;
    must({"read-tree", trees.base.tree}, "index-patch");
    if (git({"apply", "--numstat", path}).code != 0) {
        throw UsageError(
            fmt::format("--patch: {} is a file, but not a patch as git diff or git format-patch "
                        "writes it; to compare a revision, name it instead",
                        file));
    }
    // Everything has to fit, also what is not taken: half a patch is another patch.
    const std::string strip =
        fitting_strip(file, patch.strips, trees.base.name, [&](const std::string& flag) {
            return git({"apply", "--check", "--cached", flag, path}, "index-patch");
        });
    must({"apply", "--cached", strip, path}, "index-patch");
    const std::string whole = first_line(must({"write-tree"}, "index-patch"));
    trees.not_taken = compare::outside_raft(changed_paths({trees.base.tree, whole}));
    must({"read-tree", trees.base.tree}, "index-patch");
    static_cast<void>(git({"apply", "--cached", strip, "--include=raft/*", path}, "index-patch"));
    trees.patch = {
        .name = file, .commit = "", .tree = first_line(must({"write-tree"}, "index-patch"))};
    if (const std::string words = adaptation_words(patch, strip); !words.empty()) {
        trees.remarks.push_back(words);
    }
}

void GitCheckout::take_revision(const std::string& revision, CompareTrees& trees) {
    const std::string commit = commit_of("--patch", revision);
    require_project(fmt::format("--patch {}", printable(revision)), commit);
    trees.not_taken = compare::outside_raft(changed_paths({trees.base.tree, commit}));
    must({"read-tree", trees.base.tree}, "index-patch");
    must({"rm", "-r", "-f", "-q", "--cached", "--ignore-unmatch", "--", "raft"}, "index-patch");
    must({"read-tree", "--prefix=raft/", fmt::format("{}:raft", commit)}, "index-patch");
    trees.patch = {.name = revision,
                   .commit = commit,
                   .tree = first_line(must({"write-tree"}, "index-patch"))};
}

CompareTrees GitCheckout::trees(const std::string& base, const std::string& patch) {
    CompareTrees trees;
    trees.base = {.name = base, .commit = commit_of("--base", base), .tree = ""};
    trees.base.tree =
        first_line(must({"rev-parse", fmt::format("{}^{{tree}}", trees.base.commit)}));
    require_project(fmt::format("--base {}", printable(base)), trees.base.tree);
    std::error_code ignored;
    if (fs::is_regular_file(patch, ignored)) {
        apply_file(patch, trees);
    } else if (patch.ends_with(".patch") || patch.ends_with(".diff")) {
        throw UsageError(fmt::format("--patch: there is no file {}", printable(patch)));
    } else {
        take_revision(patch, trees);
    }
    trees.changes = compare::changes_in(must({"diff",
                                              "-U0",
                                              "--no-renames",
                                              "--no-color",
                                              "--no-ext-diff",
                                              "--src-prefix=a/",
                                              "--dst-prefix=b/",
                                              trees.base.tree,
                                              trees.patch.tree,
                                              "--",
                                              "raft"}));
    // The diff has no lines for binary files and for changes of the mode, and quotes unusual names.
    for (const std::string& path :
         changed_paths({trees.base.tree, trees.patch.tree, "--", "raft"})) {
        if (std::ranges::count(trees.changes, path, &compare::ChangedFile::path) == 0 &&
            trees.changes.size() < compare::changed_files_max) {
            trees.changes.push_back({path, {}, 0});
        }
    }
    if (!trees.not_taken.empty()) {
        trees.remarks.push_back(fmt::format(
            "the patch also changes {} files outside raft/ ({}{}); these changes are NOT part of "
            "this comparison, because both sides use the base's version of them",
            trees.not_taken.size(),
            printable(trees.not_taken.front()),
            trees.not_taken.size() > 1 ? ", ..." : ""));
    }
    if (!must({"status", "--porcelain", "--untracked-files=no", "--", "raft"}).empty()) {
        trees.remarks.emplace_back(
            "raft/ in the checkout has uncommitted changes, which neither side contains (to "
            "compare them: git diff > my.patch, and --patch my.patch)");
    }
    return trees;
}

std::vector<compare::PatchedFile> GitCheckout::patched_files(const CompareTrees& trees) {
    std::vector<compare::PatchedFile> files;
    std::size_t bytes = 0;
    for (const compare::ChangedFile& file : trees.changes) {
        const std::string diff = must({"diff",
                                       fmt::format("-U{}", compare::diff_bytes_max),
                                       "--no-renames",
                                       "--no-color",
                                       "--no-ext-diff",
                                       "--no-textconv",
                                       trees.base.tree,
                                       trees.patch.tree,
                                       "--",
                                       ":(literal)" + file.path});
        bytes += diff.size();
        if (bytes > compare::diff_bytes_max) {
            throw Failure(fmt::format("the changed files are larger than {} MiB",
                                      compare::diff_bytes_max >> 20U));
        }
        files.push_back(compare::read_patched_file(file.path, diff));
    }
    return files;
}

void GitCheckout::write_tree(const std::string& tree,
                             const std::string& directory,
                             const std::string& index) {
    fs::create_directories(directory);
    std::error_code ignored;
    fs::remove(index + ".lock",
               ignored);  // Of one that was killed; the caller holds the directory.
    // The user's settings for their own checkout mean nothing here.
    const auto with = [](std::vector<std::string> words) {
        for (const char* setting :
             {"core.autocrlf=false", "core.fsmonitor=false", "core.sparseCheckout=false"}) {
            words.insert(words.begin(), {"-c", setting});
        }
        return words;
    };
    // Finds files that are not what the index says, as after a kill.
    static_cast<void>(git(with({"update-index", "-q", "--refresh"}), index, directory));
    must(with({"read-tree", "--reset", "-u", tree}), index, directory);
}

std::string GitCheckout::build_files(const std::string& tree) {
    std::istringstream all(must({"ls-tree", "-r", "--full-tree", tree}));
    std::string found;
    for (std::string line; std::getline(all, line);) {
        if (line.ends_with("CMakeLists.txt") || line.ends_with(".cmake") ||
            line.ends_with("CMakePresets.json")) {
            found += line + "\n";
        }
    }
    return found;
}

}  // namespace squall::harness::compare::work
