// Reads the lines that a host writes during a step. Every line is checked, since it is foreign
// input; the body of a message between nodes only has to be JSON.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "checker/trace/trace.hpp"
#include "harness/drivers/disk/unsynced_file.hpp"
#include "harness/drivers/lockstep/host.hpp"
#include "harness/run/place.hpp"
#include "harness/run/plan/host_offer.hpp"
#include "harness/systems/maelstrom/envelope.hpp"

namespace squall::harness::lockstep {

inline constexpr std::array<std::string_view, 10> trace_types{"init",
                                                              "hard_state",
                                                              "role",
                                                              "append",
                                                              "durable",
                                                              "commit",
                                                              "apply",
                                                              "snapshot",
                                                              "configuration",
                                                              "bound"};

struct PeerMessage {
    ServerId to = 0;
    std::string type;
    std::string line;
    std::string connection{};  ///< Empty for a message that travels alone.
};

struct ClientResponse {
    maelstrom::Envelope envelope;
    std::string line;
};

struct DiskOperation {
    enum class Kind : std::uint8_t { write, truncate, rename, remove, sync, sync_directory };
    Kind kind = Kind::write;
    std::string file;
    std::string text;                     ///< The bytes to write, or the new name.
    std::optional<std::uint64_t> number;  ///< The offset, the new size, or the id of a sync.
    disk::SyncScope scope{};              ///< Only the emulator narrows it.

    [[nodiscard]] bool is_sync() const { return kind >= Kind::sync; }
};

struct MembersReport {
    Places places;
    bool pending = false;
};

struct CaughtPanic {
    std::string message;
    // Only the emulator sets these, when a program has ended.
    std::string how{};  ///< As from os::describe_exit.
    int code = -1;      ///< -1 after a signal.
    std::string stack{};
};

/// What an emulated program wrote to its log, to its output for Squall, or to a trace.
struct ProgramOutput {
    bool is_log = false;
    std::string bytes;
    std::string trace_file{};
};

/// A trace event of a type that the host does not declare.
struct UndeclaredTrace {};

struct StepEnd {
    history::Time wake = history::Time::max();
};

/// Effects name nodes by their server ids.
using Effect = std::variant<PeerMessage,
                            ClientResponse,
                            DiskOperation,
                            checker::TraceBody,
                            MembersReport,
                            CaughtPanic,
                            ProgramOutput,
                            UndeclaredTrace,
                            StepEnd>;

/// Returns the limit if a panic or standard error says that the simulated runtime of an SDK cannot
/// do what the node asked.
[[nodiscard]] std::optional<HostFailure> runtime_limit_in(std::string_view text);

/// Reads a line of the node `name` in a cluster of `nodes`. Throws HostFailure.
[[nodiscard]] Effect read_effect(std::string_view line,
                                 std::string_view name,
                                 std::uint32_t nodes,
                                 const HostOffer& offer);

/// Returns whether it can name a connection or an action. Such a name needs no escapes in JSON.
[[nodiscard]] bool is_plain_name(std::string_view name);
inline constexpr const char* plain_name_rule = "must have 1 to 64 letters, digits, '.', '_' or '-'";

/// Replaces the server ids in an event by node ids, which stored traces use.
void use_node_ids(checker::TraceBody& event);

/// Returns the beginning of a line as printable text.
[[nodiscard]] std::string quoted_line(std::string_view line);

}  // namespace squall::harness::lockstep
