// How the emulator is to run one program: the field `program` of `start`. The transcript thus has
// all that is needed to repeat a node.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "harness/run/plan/host_offer.hpp"
#include "harness/run/plan/plan.hpp"
#include "harness/support/os/child.hpp"
#include "harness/systems/services/launch.hpp"

namespace squall::harness::emulated {

inline constexpr const char* data_directory = "/squall/data";
inline constexpr const char* trace_directory = "/squall/trace";
inline constexpr const char* config_directory = "/squall/config";

struct Launch {
    os::Command command;
    const char* streams = "bytes";  ///< One of Streams in hosts/emulator/channel.hpp.
    NodeId addressed_nodes = 0;     ///< So many nodes can be reached by their addresses.
    std::string input{};
    std::map<std::string, std::string> config{};  ///< Files by name.
    std::vector<std::string> earlier_traces{};    ///< The program finds these files empty.
};

/// Returns the addresses and directories of a simulated service's nodes.
[[nodiscard]] std::map<NodeId, services::NodePlace> places_of(NodeId nodes);

/// Returns the field with the comma before it.
[[nodiscard]] std::string program_field(const Launch& launch);

/// Returns the command of a `start` line that has that field.
[[nodiscard]] os::Command command_in(std::string_view start_line);

/// Returns the `start` line of a program without a disk, and with its newline.
[[nodiscard]] std::string helper_start(std::string_view name,
                                       std::uint64_t seed,
                                       const Launch& launch);

/// Returns a line from Squall with its newline. `fields` is the content of the body's braces.
[[nodiscard]] std::string line_to(std::string_view name, std::string_view fields);

/// Returns the offer that a host for the plan's program would make.
[[nodiscard]] HostOffer offer_for(const Plan& plan);

}  // namespace squall::harness::emulated
