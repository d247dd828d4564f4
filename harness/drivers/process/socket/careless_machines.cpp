#include "harness/drivers/process/socket/careless_machines.hpp"

#include <chrono>
#include <fcntl.h>
#include <sys/wait.h>
#include <utility>

#include <fmt/core.h>

#include "checker/progress.hpp"
#include "harness/drivers/process/volume/file_io.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::process {

namespace {

/// Returns the name of the damaged file, which was copied to `backup`. Empty: there are no files.
[[nodiscard]] std::string damage_a_file(const std::filesystem::path& data,
                                        const std::filesystem::path& backup,
                                        std::uint32_t choice) {
    std::map<std::string, std::uint64_t> used;
    for (const auto& entry : std::filesystem::directory_iterator(data)) {
        if (entry.is_regular_file()) {
            used[entry.path().filename()] =
                volume::bytes_in_use(volume::open_for_changes(AT_FDCWD, entry.path()).number());
        }
    }
    if (used.empty()) {
        return {};
    }
    const FileDamage damage = choose_damage(used, choice);
    std::filesystem::rename(data / damage.name, backup);
    if (damage.kept_bytes) {
        std::filesystem::copy_file(backup, data / damage.name);
        std::filesystem::resize_file(data / damage.name, *damage.kept_bytes);
    }
    return damage.name;
}

}  // namespace

CarelessMachines::~CarelessMachines() {
    nodes_.clear();
    for (const std::filesystem::path& path : temporary_) {
        std::error_code ignored;
        std::filesystem::remove_all(path, ignored);
    }
}

std::filesystem::path CarelessMachines::stray_data(const Node& node, std::uint32_t directory) {
    const std::filesystem::path parent = node.directory / fmt::format("stray-{}", directory);
    std::filesystem::create_directories(parent);
    return *temporary_.insert(parent / "data").first;
}

void CarelessMachines::tamper(NodeId node,
                              const std::string& directory,
                              bool emptied,
                              const std::function<void()>& detach) {
    Node& known = nodes_[node];
    known.directory = directory;
    stop_unwanted(node);  // It may have the address that the node is about to use.
    const std::filesystem::path data = known.directory / "data";
    const std::filesystem::path backup = *temporary_.insert(known.directory / "undamaged").first;
    if (!known.damaged.empty() && (known.refused || emptied)) {
        detach();
        std::filesystem::rename(backup, data / std::exchange(known.damaged, {}));
    }
    known.refused = false;
    if (const auto retired = emptied ? mistakes_.take_retired(node) : std::nullopt) {
        detach();
        std::filesystem::rename(data, stray_data(known, *retired));
    }
    if (const auto copy = emptied ? std::nullopt : mistakes_.take_copied(node)) {
        detach();
        std::filesystem::copy(data, stray_data(known, *copy));
    }
    if (const auto choice = mistakes_.take_damage(node);
        choice && !emptied && known.damaged.empty()) {
        detach();
        known.damaged = damage_a_file(data, backup, *choice);
    }
}

/// The data directory itself stays, because it may be the lower layer of a mount.
void CarelessMachines::back_up(const std::filesystem::path& directory, Backup::Step step) {
    namespace fs = std::filesystem;
    const fs::path data = directory / "data";
    const fs::path spare = *temporary_.insert(directory / "backup").first;
    const fs::path latest = *temporary_.insert(directory / "latest").first;
    fs::copy(data, latest);
    if (step == Backup::Step::exchange) {
        for (const fs::directory_entry& entry : fs::directory_iterator(latest)) {
            fs::remove(data / entry.path().filename());
        }
        fs::copy(spare, data);
    }
    fs::remove_all(spare);
    fs::rename(latest, spare);
}

bool CarelessMachines::excuse_refusal(NodeId node, int code) {
    constexpr int unusable_disk = 3;
    Node& known = nodes_[node];
    known.refused = code == unusable_disk && !known.damaged.empty();
    return known.refused;
}

void CarelessMachines::see_node(const Observed& observed) {
    if (observed.up) {
        nodes_[observed.node].damaged.clear();  // The copy is outdated from now on.
    }
}

void CarelessMachines::stop_unwanted(NodeId node) {
    Node& known = nodes_[node];
    if (known.started != mistakes_.stray(node)) {
        known.stray.reset();
        known.started.reset();
    }
}

/// The next machine starts only after a failed poll, so that no status is taken for another's.
void CarelessMachines::see_stray(const Observed& observed) {
    const NodeId node = observed.node;
    stop_unwanted(node);
    Node& known = nodes_[node];
    if (known.started && observed.members) {
        mistakes_.see_stray(
            node, observed.role == "leader", observed.leader, observed.members->affiliation);
    }
    const std::optional<Stray>& wanted = mistakes_.stray(node);
    if (known.started || !wanted || observed.up || known.directory.empty()) {
        return;
    }
    // A directory is retired only when the node's next process starts.
    const std::filesystem::path data = stray_data(known, wanted->directory);
    if (!wanted->foreign && !std::filesystem::exists(data)) {
        return;
    }
    known.started = wanted;
    known.stray = std::make_unique<os::Child>(
        io_, command_of_(node, *wanted, data.parent_path()), [this, node](int status) {
            const std::string how = os::describe_exit(status);
            if (WIFSIGNALED(status) && !checker::ended_on_request(how)) {
                mistakes_.stray_crashed(node, how);
            }
        });
}

}  // namespace squall::harness::process
