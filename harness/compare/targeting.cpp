#include "harness/compare/targeting.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <set>

#include <fmt/format.h>

#include "harness/compare/profiles.hpp"

namespace squall::harness::compare {
namespace {

constexpr double real_share_usual = 0.2;
constexpr double real_share_not_simulated = 0.9;

/// Code that no simulation runs. This only divides the budget; measured coverage decides the
/// verdict.
bool only_real(std::string_view path) {
    return path.starts_with("raft/node/") || path.starts_with("raft/runtime/") ||
           path.starts_with("raft/net/") || path.starts_with("raft/storage/posix_disk") ||
           path.starts_with("raft/message.cpp") || path.starts_with("raft/api/") ||
           path.starts_with("raft/maelstrom/");
}

/// Neither compiled nor run.
bool no_code(std::string_view path) {
    return path.ends_with(".md");
}

/// "bool Core::Impl::may_vote_for(NodeId" has bool, core, impl, may, vote, for, node and id.
std::vector<std::string> words_of(std::string_view function) {
    std::vector<std::string> words(1);
    for (std::size_t i = 0; i < function.size(); ++i) {
        const auto c = static_cast<unsigned char>(function[i]);
        const bool begins = std::isupper(c) != 0 && i > 0 &&
                            std::isupper(static_cast<unsigned char>(function[i - 1])) == 0;
        if (begins || std::isalpha(c) == 0) {
            words.emplace_back();
        }
        if (std::isalpha(c) != 0) {
            words.back() += static_cast<char>(std::tolower(c));
        }
    }
    return words;
}

/// In any of its forms: "appends" and "appended" are "append", but "ready" is not "read".
bool has_word(const std::vector<std::string>& words, std::string_view word) {
    static constexpr std::array<std::string_view, 18> endings{"",
                                                              "s",
                                                              "es",
                                                              "d",
                                                              "ed",
                                                              "r",
                                                              "rs",
                                                              "er",
                                                              "ers",
                                                              "ing",
                                                              "ion",
                                                              "ions",
                                                              "or",
                                                              "ors",
                                                              "e",
                                                              "ted",
                                                              "ting",
                                                              "able"};
    return std::ranges::any_of(words, [word](const std::string& each) {
        return each.starts_with(word) &&
               std::ranges::find(endings, std::string_view(each).substr(word.size())) !=
                   endings.end();
    });
}

void weigh_file(const ChangedFile& file, Target& target) {
    for (const FileRule& rule : file_rules()) {
        if (!file.path.starts_with(rule.prefix)) {
            continue;
        }
        for (const Share& share : rule.shares) {
            target.weights[std::string(share.profile)] += share.weight;
        }
        return;
    }
}

void weigh_words(const ChangedFile& file, Target& target) {
    const auto add = [&](const WordRule& rule, const char* where) {
        ++target.weights[std::string(rule.profile)];
        target.reasons.push_back(
            fmt::format("{}: {} (\"{}\" in {})", file.path, rule.profile, rule.word, where));
    };
    for (const std::string& function : file.functions) {
        for (const WordRule& rule : word_rules()) {
            if (has_word(words_of(function), rule.word)) {
                add(rule, "a changed function");
            }
        }
    }
    // The lines say what the file's name does not: what is cached there, or whom it concerns.
    const std::vector<std::string> words = words_of(file.text);
    std::set<std::string_view> named;
    for (const WordRule& rule : word_rules()) {
        if (has_word(words, rule.word) && named.insert(rule.profile).second) {
            add(rule, "changed lines");
        }
    }
}

std::uint64_t one_neighbour_in(const Target& target) {
    return target.neighbours.front().same_function ? one_in_function : one_in_file;
}

void say_neighbours(Target& target) {
    for (const Neighbour& neighbour : target.neighbours) {
        target.reasons.push_back(
            fmt::format("plans like those that find the bug {}, which is in {}{}: {}",
                        neighbour.site.bug,
                        neighbour.site.path,
                        neighbour.same_function ? ", " + neighbour.site.function : "",
                        to_text(*neighbour.way)));
    }
    if (!target.neighbours.empty()) {
        target.reasons.push_back(
            fmt::format("the patch changes {} of documented bugs, so one targeted pair in {} uses "
                        "plans that find those bugs",
                        target.neighbours.front().same_function ? "the functions" : "the files",
                        one_neighbour_in(target)));
    }
}

/// By the weights.
Mix profile_of_pair(const Target& target, std::uint64_t n) {
    std::uint64_t sum = 0;
    for (const auto& [profile, weight] : target.weights) {
        sum += weight;
    }
    std::uint64_t place = n % sum;
    for (const auto& [profile, weight] : target.weights) {
        if (place < weight) {
            return {profile, find_profile(profile)};
        }
        place -= weight;
    }
    const std::string& first = target.weights.begin()->first;
    return {first, find_profile(first)};
}

}  // namespace

std::span<const FileRule> file_rules() {
    // The first line that fits counts.
    static const std::array rules{
        FileRule{"raft/lease", {{"leases", 5}, {general, 1}}},
        FileRule{"raft/settings", {{"leases", 3}, {"members", 2}, {general, 1}}},
        FileRule{"raft/membership", {{"members", 5}, {general, 1}}},
        FileRule{"raft/reconfiguration", {{"members", 5}, {general, 1}}},
        FileRule{"raft/transfer", {{"members", 4}, {"elections", 1}, {general, 1}}},
        FileRule{"raft/election", {{"elections", 4}, {"storage", 1}, {general, 1}}},
        FileRule{"raft/quorum", {{"elections", 2}, {"replication", 2}, {general, 2}}},
        FileRule{"raft/commit", {{"replication", 3}, {"elections", 2}, {general, 1}}},
        FileRule{"raft/replication", {{"replication", 4}, {"snapshots", 1}, {"elections", 1}}},
        FileRule{"raft/progress", {{"replication", 4}, {"snapshots", 2}}},
        FileRule{"raft/log", {{"replication", 3}, {"snapshots", 2}, {"storage", 1}}},
        FileRule{"raft/read_index", {{"reads", 4}, {"elections", 1}, {general, 1}}},
        FileRule{"raft/snapshot", {{"snapshots", 5}, {"storage", 1}}},
        FileRule{"raft/persist", {{"storage", 3}, {"elections", 2}, {"replication", 1}}},
        FileRule{"raft/storage/", {{"storage", 4}, {"snapshots", 2}}},
        FileRule{"raft/replica/sessions", {{"clients", 4}, {"snapshots", 2}}},
        FileRule{"raft/replica/applied_state", {{"clients", 3}, {"snapshots", 3}}},
        FileRule{"raft/replica/applying", {{"snapshots", 3}, {"clients", 2}, {"reads", 1}}},
        FileRule{"raft/replica/reads", {{"reads", 4}, {"clients", 1}}},
        FileRule{"raft/replica/", {{"clients", 3}, {"reads", 2}, {"elections", 1}}},
        // Commits before the replica had a folder of its own.
        FileRule{"raft/server/sessions", {{"clients", 4}, {"snapshots", 2}}},
        FileRule{"raft/server/state_machine", {{"clients", 3}, {"snapshots", 3}}},
        FileRule{"raft/server/kv", {{"transactions", 3}, {"clients", 2}, {"snapshots", 2}}},
        FileRule{"raft/server/transaction", {{"transactions", 4}}},
        FileRule{"raft/server/objects", {{"transactions", 4}}},
        FileRule{"raft/server/", {{"clients", 3}, {"reads", 2}, {"elections", 1}}},
        FileRule{"raft/node/", {{general, 1}}},
        FileRule{"raft/runtime/", {{general, 1}}},
        FileRule{"raft/net/", {{general, 1}}},
        FileRule{"raft/", {{general, 2}, {"elections", 1}, {"replication", 1}, {"snapshots", 1}}},
    };
    return rules;
}

std::span<const WordRule> word_rules() {
    static constexpr std::array<WordRule, 27> rules{{
        {"vote", "elections"},        {"campaign", "elections"}, {"elect", "elections"},
        {"candidate", "elections"},   {"leader", "elections"},   {"append", "replication"},
        {"replicat", "replication"},  {"match", "replication"},  {"commit", "replication"},
        {"snapshot", "snapshots"},    {"install", "snapshots"},  {"compact", "snapshots"},
        {"recover", "storage"},       {"sync", "storage"},       {"segment", "storage"},
        {"durable", "storage"},       {"read", "reads"},         {"session", "clients"},
        {"reply", "clients"},         {"apply", "clients"},      {"member", "members"},
        {"configuration", "members"}, {"transfer", "members"},   {"transact", "transactions"},
        {"lease", "leases"},          {"drift", "leases"},       {"term", "elections"},
    }};
    return rules;
}

Target target_of(const std::vector<ChangedFile>& changes, const std::vector<BugSite>& sites) {
    Target target;
    std::size_t files = 0;
    std::size_t unsimulated = 0;
    for (const ChangedFile& file : changes) {
        if (no_code(file.path)) {
            continue;
        }
        ++files;
        unsimulated += only_real(file.path) ? 1U : 0U;
        weigh_file(file, target);
        weigh_words(file, target);
    }
    target.real_share = real_share_usual;
    if (files > 0 && unsimulated == files) {
        target.real_share = real_share_not_simulated;
        target.only_real = true;
        target.reasons.emplace_back(
            "the patch changes only code that the simulator does not run, so real processes get "
            "nearly all the time");
    }
    if (files > files_of_a_refactoring) {
        target.weights.clear();
        target.reasons = {
            fmt::format("the patch changes {} files of raft/, so plans of every profile are used, "
                        "mostly general ones",
                        files)};
        for (const Profile& profile : profiles()) {
            target.weights[std::string(profile.name)] = profile.name == general ? 3 : 1;
        }
    } else {
        target.neighbours = neighbours_of(changes, sites);
        say_neighbours(target);
    }
    if (target.weights.empty()) {
        target.weights[std::string(general)] = 1;
    }
    return target;
}

Mix mix_of_pair(const Target& target, std::uint64_t n) {
    if (target.neighbours.empty()) {
        return profile_of_pair(target, n);
    }
    const std::uint64_t one_in = one_neighbour_in(target);
    if (n % one_in < one_in - 1) {
        return profile_of_pair(target, n - n / one_in);
    }
    const Way& way = *target.neighbours[n / one_in % target.neighbours.size()].way;
    return {name_near(way.bug), find_profile(way.profile), way.narrowing};
}

}  // namespace squall::harness::compare
