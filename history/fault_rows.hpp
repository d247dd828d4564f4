// Faults as people read them: what the history tells in two events, begin and end, is one row. Does
// not judge whether a fault bit; that is what the check `coverage` is for.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "history/event.hpp"

namespace squall::history {

struct FaultRow {
    std::uint64_t id = 0;
    std::string name;
    std::string detail;
    std::vector<FaultTarget> targets;
    bool skipped = false;
    Time begin{};
    std::optional<Time> end;                     ///< None: in force when the history ended.
    std::map<std::string, std::int64_t> effect;  ///< As measured; known at its end.
    std::vector<FileLoss> lost{};

    /// Whether the nodes lost power. Several classes can cause that.
    [[nodiscard]] bool cuts_power() const {
        return name == "power" || detail.starts_with("power off");
    }

    /// Whether the nodes' processes ended.
    [[nodiscard]] bool takes_down() const {
        return name == "kill" || name == "restart" || name == "upgrade" || name == "settings" ||
               name == "backup" || name == "restore" || name == "clone" || cuts_power();
    }
};

/// In the order of their beginnings.
[[nodiscard]] std::vector<FaultRow> fault_rows(std::span<const Event> events);

}  // namespace squall::history
