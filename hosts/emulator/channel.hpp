// The emulator's side of the lock-step protocol, on the real standard input and output. One process
// is one incarnation of one node. Effects are collected in order, and written at the end of a step.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace squall::emulator {

/// Nanoseconds on the node's monotonic clock.
using Nanos = std::int64_t;
inline constexpr Nanos never = INT64_MAX;
inline constexpr Nanos microsecond = 1000;
inline constexpr Nanos millisecond = 1000 * microsecond;
inline constexpr Nanos second = 1000 * millisecond;

enum class Streams : std::uint8_t {
    log,       ///< A service: the input is empty, and the output is part of the log.
    messages,  ///< A Maelstrom program: each line is a message.
    bytes,     ///< A client or a decoder: Squall writes the input and reads the output.
    command    ///< A hook: the input is empty, and Squall reads the output.
};

/// The content of `start`.
struct Incarnation {
    std::string name;
    std::uint64_t life = 0;
    std::uint64_t seed = 0;
    Streams streams = Streams::log;
    std::map<std::string, std::string> addresses;  ///< IPv4 addresses by the name of a node.
};

[[nodiscard]] const Incarnation& incarnation();

/// Responds to `hello`, and handles the input up to the first `step`. Returns its time.
[[nodiscard]] Nanos open_channel(char** environment);

/// Ends the step, and handles the input up to the next one. Returns its time.
[[nodiscard]] Nanos next_step(Nanos wake);

/// Whether the process has done nothing yet that an `execve` would lose.
[[nodiscard]] bool may_hand_over();

/// Returns whether Squall has asked for stacks in this step, which is then the last one.
[[nodiscard]] bool is_inspected();

/// Writes the log, and returns a real descriptor from which the next program of this process reads
/// the same start. Returns -1 if the program has already done something that would be lost.
[[nodiscard]] long prepare_handover();
inline constexpr std::string_view handover_variable = "SQUALL_EMULATOR_INPUT=";

/// Returns `,"name":value`.
[[nodiscard]] std::string text_field(std::string_view name, std::string_view text);
[[nodiscard]] std::string number_field(std::string_view name, std::int64_t number);
[[nodiscard]] std::string bytes_field(std::string_view bytes);

/// Adds an effect for Squall. `fields` are those after its type.
void tell_squall(std::string_view type, std::string_view fields);

/// Adds a message on a connection.
void send_control(const std::string& peer,
                  const std::string& connection,
                  std::string_view type,
                  std::string_view fields = {});

/// Consecutive data on one connection becomes one message.
void send_data(const std::string& peer, const std::string& connection, std::string_view bytes);

void write_output(std::string_view bytes);
void write_log(std::string_view bytes);

/// Reports the end of the program. `code` is its exit code, or -1 after a signal.
[[noreturn]] void end_program(const std::string& how, int code, const std::string& stack);
[[noreturn]] void end_at_limit(const std::string& what,
                               std::string_view remedy,
                               const std::string& stack);

}  // namespace squall::emulator
