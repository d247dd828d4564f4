// The data directory of one node under disk faults. Calls block briefly, and throw std::exception
// if the disk cannot be controlled.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <sys/types.h>
#include <vector>

#include "harness/drivers/process/volume/protocol.hpp"
#include "harness/support/os/child.hpp"

namespace squall::harness::process {

struct DiskResponse : volume::Response {
    std::vector<history::FileLoss> files{};  ///< Without the node.
};

class NodeDisk {
  public:
    NodeDisk() = default;
    NodeDisk(const NodeDisk&) = delete;
    NodeDisk& operator=(const NodeDisk&) = delete;
    virtual ~NodeDisk() = default;

    /// Prepares the disk for a new process of the node, and makes the command use it.
    virtual void attach(os::Command& command) = 0;

    /// `cut_power` and `eject` require that the node is down.
    virtual DiskResponse ask(const volume::Request& request) = 0;

    using OnFired = std::function<void(const volume::FiredPacket&)>;

    /// Calls back from the io_context for each trigger that fires. Only a mounted disk has any.
    virtual void watch_calls(const OnFired& /*on_fired*/) {}

    /// Whether the kernel refused to report sync calls (os::SyncWatcher).
    [[nodiscard]] virtual bool may_miss_syncs() const = 0;

    /// The process that serves the disk, if there is one.
    [[nodiscard]] virtual std::optional<pid_t> server() const { return std::nullopt; }
};

}  // namespace squall::harness::process
