#include "harness/process/node/node_disks.hpp"

#include <algorithm>
#include <filesystem>
#include <variant>

#include "harness/failure.hpp"
#include "harness/process/disk_shim/undo_record.hpp"
#include "harness/process/node/preload.hpp"
#include "harness/process/node/unsynced_data.hpp"
#include "history/random.hpp"

namespace squall::harness::process {
namespace {

namespace fs = std::filesystem;

constexpr const char* lists = "/unsynced";

bool cuts_power(const Plan& plan) {
    return std::ranges::any_of(plan.faults, [](const nemesis::PlannedFault& fault) {
        return fault.action ? std::holds_alternative<nemesis::PowerFault>(*fault.action)
                            : fault.name == "power";
    });
}

std::string library() {
    return own_library("libsquall_disk.so");
}

}  // namespace

NodeDisks::NodeDisks(const Plan& plan, const std::string& program)
    : seed_(plan.seed), watches_(cuts_power(plan)) {
    if (const auto problem =
            watches_ ? preload_problem(program, library(), "power") : std::nullopt) {
        throw Failure(*problem);
    }
}

void NodeDisks::watch(NodeId node, const std::string& directory, os::Command& command) {
    if (!watches_) {
        return;
    }
    fs::create_directories(directory + lists);
    // The library compares with what the system says, where no link is left.
    const std::string real = fs::canonical(directory);
    directories_.emplace(node, real);
    command.environment[disk_shim::folder_variable] = real + "/data";
    command.environment[disk_shim::lists_variable] = real + lists;
    preload(command.environment, library());
}

void NodeDisks::prepare(NodeId node) const {
    if (const auto found = directories_.find(node); found != directories_.end()) {
        drop_torn_notes(found->second + lists);
    }
}

std::optional<std::uint64_t> NodeDisks::cut_power(NodeId node) {
    const std::string& directory = directories_.at(node);
    const history::Stream stream(seed_, "power");
    return lose_unsynced(directory + "/data", directory + lists, stream.bits(node, ++cuts_));
}

}  // namespace squall::harness::process
