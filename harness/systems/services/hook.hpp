// A step of a service that the user's own code carries out: a command, or a request to the client
// program. Without either, the step is a request in the service's protocol.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/systems/services/template.hpp"
#include "history/event.hpp"

namespace squall::harness::services {

inline constexpr history::Duration usual_hook_timeout = std::chrono::seconds(5);

struct Hook {
    /// Its place in the definition, such as "fault.compact.inject". Empty for a plain request of a
    /// step that existed before hooks did, whose failures are the service's.
    std::string name = {};
    std::vector<std::string> command = {};
    std::string op = {};
    Names arguments = {};  ///< Of `op`: all placeholders. Set when they are filled in.
    history::Duration timeout = usual_hook_timeout;
    std::uint16_t port_offset = 0;  ///< Of a request: its port minus the client port.
};

}  // namespace squall::harness::services
