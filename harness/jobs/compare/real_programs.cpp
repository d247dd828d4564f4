#include "harness/jobs/compare/real_programs.hpp"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <string_view>

namespace squall::harness::compare {
namespace {

bool is_code_in(const ChangedFile& file, std::initializer_list<std::string_view> directories) {
    return !file.path.ends_with(".md") &&
           std::ranges::any_of(directories,
                               [&](std::string_view each) { return file.path.starts_with(each); });
}

bool is_api_code(const ChangedFile& file) {
    return is_code_in(file, {"raft/api/", "raft/maelstrom/"});
}

bool is_node_code(const ChangedFile& file) {
    return is_code_in(file,
                      {"raft/node/", "raft/runtime/", "raft/net/", "raft/storage/system_calls"});
}

}  // namespace

std::vector<std::string> api_programs_for(const std::vector<ChangedFile>& changes) {
    if (std::ranges::none_of(changes, is_api_code)) {
        return {};
    }
    std::vector<std::string> names{"node_register",
                                   "raft_service",
                                   "commands_register",
                                   "mailbox_register",
                                   "broadcaster_register",
                                   "election_service",
                                   "core_register"};
    std::ranges::stable_partition(names, [&](const std::string& name) {
        return std::ranges::any_of(changes, [&](const ChangedFile& file) {
            return name.starts_with(std::filesystem::path(file.path).stem().string());
        });
    });
    return names;
}

std::string next_api_program(const std::vector<std::string>& programs,
                             const std::vector<ChangedFile>& changes,
                             const Decider& decider,
                             bool has_gaps,
                             std::uint64_t number) {
    const bool mixed = std::ranges::any_of(changes, [](const ChangedFile& file) {
        return is_code_in(file, {"raft/"}) && !is_api_code(file);
    });
    if (programs.empty() || (mixed && number % 2 == 1)) {
        return "";
    }
    const std::uint64_t turn = mixed ? number / 2 : number;
    std::vector<std::string> reaching;
    for (const std::string& name : programs) {
        const auto tally = decider.tallies().find({Tier::processes, name});
        const bool tried = tally != decider.tallies().end();
        if (!tried && (has_gaps || turn % 3 == 2)) {
            return name;
        }
        if (tried && tally->second.reached + tally->second.reached_alone > 0) {
            reaching.push_back(name);
        }
    }
    const std::vector<std::string>& choices = reaching.empty() ? programs : reaching;
    return choices[turn % choices.size()];
}

bool changes_node_program(const std::vector<ChangedFile>& changes) {
    return std::ranges::any_of(changes, is_node_code);
}

bool changes_outside_core(const std::vector<ChangedFile>& changes) {
    return changes_node_program(changes) || std::ranges::any_of(changes, is_api_code);
}

bool needs_only_processes(const std::vector<ChangedFile>& changes) {
    return changes_outside_core(changes) &&
           std::ranges::all_of(changes, [](const ChangedFile& file) {
               return is_node_code(file) || is_api_code(file) || file.path.ends_with(".md");
           });
}

bool needs_disk_faults(const std::vector<ChangedFile>& changes) {
    return std::ranges::any_of(changes, [](const ChangedFile& file) {
        return is_code_in(file, {"raft/net/", "raft/node/", "raft/runtime/", "raft/storage/"});
    });
}

}  // namespace squall::harness::compare
