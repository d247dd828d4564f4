#include "raft/node/recover.hpp"

#include <filesystem>
#include <iostream>
#include <random>
#include <stdexcept>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/membership.hpp"
#include "raft/node/options.hpp"
#include "raft/quorum_recovery.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/posix_disk.hpp"
#include "raft/storage/recovery.hpp"

namespace squall::raft::node {

namespace {

void print_consequences(NodeId node, const QuorumRecovery& recovery) {
    std::cout << fmt::format("The log of node {} ends at term {}, index {}.\n",
                             node,
                             recovery.last.term,
                             recovery.last.index);
    if (!recovery.before.voters.empty()) {
        std::cout << fmt::format("Its voters are {}.\n",
                                 fmt::join(electors(recovery.before), ", "));
    }
    std::cout << fmt::format(
        "Recovery makes it the only voter of a new cluster with this log:\n"
        "  - Acknowledged writes that it never received are LOST, including all after index {}.\n"
        "  - Writes in its log take effect, even if they were never acknowledged.\n"
        "  - The other members are refused. Keep them stopped: a majority of them would serve\n"
        "    clients as a separate cluster.\n",
        recovery.last.index);
}

void recover_directory(const std::string& directory, bool confirmed) {
    if (!std::filesystem::is_directory(directory)) {
        throw std::runtime_error("no such directory; give the --data of a surviving node");
    }
    storage::PosixDisk disk(directory);
    const std::optional<storage::SegmentHeader> header = storage::newest_header(disk);
    if (!header) {
        throw std::runtime_error("no readable log; give the --data of a surviving node");
    }
    std::random_device device;
    std::uniform_int_distribution<std::uint64_t> draw(1);
    storage::Storage log(
        disk, {.node = header->node, .cluster = header->cluster, .salt_seed = draw(device)});
    const DiskId id = draw(device);
    const QuorumRecovery recovery = plan_quorum_recovery(log.take_recovered(), header->node, id);
    if (recovery.last.index == 0) {
        throw std::runtime_error("the log is empty; choose another survivor");
    }
    print_consequences(header->node, recovery);
    if (!confirmed) {
        std::cout << "Not recovered yet. Choose the survivor with the highest term, then index, "
                     "copy its\n"
                     "directory, and repeat this command there, and only there, with "
                     "--accept-data-loss.\n";
        return;
    }
    // After a crash between these two, the node belongs to no cluster until the command is
    // repeated.
    storage::set_disk_id(disk, id);
    log.write({&recovery.write, 1});
    std::cout << "Recovered. Start this node as before, then the others with empty directories and "
                 "--join.\n";
}

}  // namespace

int run_recover(int argc, const char* const* argv) {
    CLI::App app(
        "Recovers a cluster that has lost its majority for good, from the directory of one "
        "stopped node. Without --accept-data-loss it only prints the consequences.",
        "raft-node recover");
    app.footer("Exit codes: 0 done, 1 the directory is unusable or in use, 64 usage.");
    std::string directory;
    bool confirmed = false;
    app.add_option("--data", directory, "The data directory of the survivor")->required();
    app.add_flag("--accept-data-loss", confirmed, "Make it the only voter of a new cluster");
    try {
        app.parse(argc, argv);
        recover_directory(directory, confirmed);
    } catch (const CLI::ParseError& error) {
        return app.exit(error) == 0 ? 0 : exit_usage;
    } catch (const std::runtime_error& error) {
        std::cerr << directory << ": " << error.what() << "\n";
        return 1;
    }
    return 0;
}

}  // namespace squall::raft::node
