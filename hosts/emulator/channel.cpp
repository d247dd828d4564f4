#include "hosts/emulator/channel.hpp"

#include <cstdlib>

#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/descriptors.hpp"
#include "hosts/emulator/disk.hpp"
#include "hosts/emulator/json.hpp"
#include "hosts/emulator/scheduler.hpp"
#include "hosts/emulator/sockets.hpp"
#include "hosts/emulator/stack.hpp"

namespace squall::emulator {

namespace {

constexpr std::size_t input_piece_bytes = std::size_t{64} << 10U;
constexpr std::size_t last_words_bytes = std::size_t{4} << 10U;
/// Squall takes 64 MiB from one step, and base64 adds a third to the program's bytes.
constexpr std::size_t step_bytes_max = std::size_t{63} << 20U;

Incarnation self;

std::string input;
std::size_t input_taken = 0;
long handover = -1;       ///< It is read before the standard input.
std::string first_input;  ///< Kept during the first step, for another program of this process.
bool can_hand_over = true;
/// In a replay, `handover` is a stored input with all lives of a node, and only the log is written.
bool replays = false;
std::uint64_t wanted_life = 0;

std::string effects;
std::string log;
std::string last_words;
std::string partial_line;

struct {
    std::string peer;
    std::string connection;
    std::string bytes;
} unsent;

void flush_effects() {
    for (std::string_view rest = replays ? "" : std::string_view(effects); !rest.empty();) {
        const long count = kernel(SYS_write, 1, rest.data(), rest.size());
        if (count < 0 && count != -EINTR) {
            kernel(SYS_exit_group, 0);
        }
        rest.remove_prefix(static_cast<std::size_t>(std::max(count, 0L)));
    }
    effects.clear();
}

/// The line is valid until the next call. The process ends with its input.
bool inspected = false;

std::string_view next_line() {
    static std::array<char, input_piece_bytes> buffer;
    for (std::size_t searched = input_taken;;) {
        if (const std::size_t end = input.find('\n', searched); end != std::string::npos) {
            const std::size_t begin = std::exchange(input_taken, end + 1);
            return std::string_view(input).substr(begin, end - begin);
        }
        input.erase(0, std::exchange(input_taken, 0));
        searched = input.size();
        const long count = kernel(SYS_read, std::max(handover, 0L), buffer.data(), buffer.size());
        if (count > 0) {
            input.append(buffer.data(), static_cast<std::size_t>(count));
        } else if (handover >= 0 && !replays) {
            kernel(SYS_close, std::exchange(handover, -1));
        } else if (count != -EINTR) {
            kernel(SYS_exit_group, 0);
        }
    }
}

void add_line(std::string_view dest,
              std::string_view connection,
              std::string_view type,
              std::string_view fields) {
    if (effects.size() + fields.size() > step_bytes_max) {
        effects = log = unsent.bytes = "";
        reach_limit("wrote or sent more than 47 MiB without waiting",
                    "write smaller pieces and sync each, or test real processes with squall run");
    }
    effects.append(R"({"src":")").append(self.name).append(R"(","dest":")").append(dest);
    if (!connection.empty()) {
        effects.append(R"(","conn":")").append(connection);
    }
    effects.append(R"(","body":{"type":")").append(type).append("\"").append(fields).append("}}\n");
}

void flush_data() {
    if (!unsent.bytes.empty()) {
        add_line(unsent.peer, unsent.connection, "data", bytes_field(unsent.bytes));
        unsent.bytes.clear();
    }
}

void flush_log() {
    flush_data();
    if (replays) {
        kernel(SYS_write, 2, log.data(), log.size());
    }
    if (!log.empty()) {
        add_line("squall", {}, "log", bytes_field(log));
        log.clear();
    }
}

void begin_life(Json message) {
    const Json body = message["body"];
    const Json program = body["program"];
    const std::string_view streams = program["streams"].text();
    self = {.name = std::string(message["dest"].text()),
            .life = body["life"].number(),
            .seed = body["seed"].number(),
            .streams = streams == "messages"  ? Streams::messages
                       : streams == "bytes"   ? Streams::bytes
                       : streams == "command" ? Streams::command
                                              : Streams::log,
            .addresses = {}};
    program["addresses"].for_each(
        [](std::string_view node, Json address) { self.addresses.emplace(node, address.text()); });
    body["files"].for_each([](std::string_view name, Json file) {
        load_disk_file(
            name, file["base64"].bytes(), static_cast<std::int64_t>(file["size"].number()));
    });
    program["config"].for_each([](std::string_view name, Json bytes) {
        load_config_file(Json(name).bytes(), bytes.bytes());
    });
    program["traces"].for_each(
        [](std::string_view name, Json) { load_earlier_trace(std::string(name)); });
    feed_input(program["input"].bytes());
}

void receive(std::string_view line, Json message, Json body, std::string_view type) {
    if (const Json connection = message["conn"]; connection.present()) {
        receive_segment({.peer = std::string(message["src"].text()),
                         .connection = std::string(connection.text()),
                         .type = type,
                         .body = body});
    } else if (message["src"].text() != "squall") {
        feed_input(std::string(line) + '\n');
    } else if (type == "input") {
        feed_input(body["base64"].bytes());
    } else if (type == "signal") {
        receive_signal(static_cast<int>(body["number"].number()));
    } else if (type == "synced") {
        finish_sync(body["id"].number());
    } else if (type == "stall" && body["on"].is_true()) {
        set_stall(body["one_in"].number(),
                  static_cast<Nanos>(body["max_ms"].number()) * millisecond);
    } else if (type == "stall") {
        set_stall(0, 0);
    }
}

Nanos read_step() {
    while (true) {
        const std::string_view line = next_line();
        const Json message(line);
        const Json body = message["body"];
        const std::string_view type = body["type"].text();
        const bool control = message["src"].text() == "squall";
        const bool started = !self.name.empty();
        if (control && type == "hello") {
            effects = R"({"src":"host","dest":"squall","body":{"type":"hello_ok","version":1}})"
                      "\n";
            flush_effects();
        } else if (control && type == "stop" && started) {
            kernel(SYS_exit_group, 0);
        } else if (control && type == "start" && body["life"].number() >= wanted_life) {
            ensure(!started, "one start per process");
            begin_life(message);
        }
        if (self.name.empty()) {
            continue;
        }
        // Nothing listens yet, so connections are refused now and need not be seen again.
        if (can_hand_over && !message["conn"].present()) {
            first_input.append(line).append("\n");
        }
        if (control && type == "step") {
            inspected = body["inspect"].is_true();
            return static_cast<Nanos>(body["now"].number());
        }
        const bool could_hand_over = can_hand_over;
        receive(line, message, body, type);
        can_hand_over = could_hand_over;
    }
}

void end_step(Nanos wake) {
    flush_log();
    add_line("squall", {}, "step_ok", wake == never ? "" : number_field("wake", wake));
    flush_effects();
}

/// Stores to mapped files survive a kill, so they precede whatever a peer could see.
void before_message() {
    can_hand_over = false;
    publish_mapped_stores();
}

void report_sender(std::string_view dest) {
    if (inspected && dest.starts_with('n')) {
        tell_squall("sender", text_field("to", dest) + text_field("stack", inspected_stack()));
    }
}

void send_line(std::string_view line) {
    const std::string_view dest = Json(line)["dest"].text();
    before_message();
    flush_data();
    report_sender(dest);
    if (dest == "c0" || dest == "lin-kv" || dest == "seq-kv" || dest == "lww-kv" ||
        dest == "lin-tso") {
        tell_squall("output", bytes_field(std::string(line) + '\n'));
    } else {
        effects.append(line).append("\n");
    }
}

[[noreturn]] void end_life(std::string_view type, const std::string& fields) {
    flush_log();
    add_line("squall", {}, type, fields);
    end_step(never);
    kernel(SYS_exit_group, 0);
    __builtin_unreachable();
}

}  // namespace

const Incarnation& incarnation() {
    return self;
}

Nanos open_channel(char** environment) {
    constexpr std::string_view life_variable = "SQUALL_LIFE=";
    constexpr std::string_view replay_variable = "SQUALL_REPLAY=";
    for (; *environment != nullptr; ++environment) {
        const std::string_view entry = *environment;
        if (entry.starts_with(replay_variable)) {
            replays = true;
            handover = kernel(SYS_open, &entry[replay_variable.size()], O_RDONLY | O_CLOEXEC);
        } else if (entry.starts_with(handover_variable) && !replays) {
            handover = static_cast<long>(Json(entry.substr(handover_variable.size())).number());
        } else if (entry.starts_with(life_variable)) {
            wanted_life = Json(entry.substr(life_variable.size())).number();
        }
    }
    return read_step();
}

Nanos next_step(Nanos wake) {
    before_message();
    first_input = {};
    end_step(wake);
    return read_step();
}

bool is_inspected() {
    return inspected;
}

bool may_hand_over() {
    return can_hand_over;
}

long prepare_handover() {
    if (!can_hand_over) {
        return -1;
    }
    flush_log();
    flush_effects();
    const std::string all = first_input + input.substr(input_taken);
    const long file = kernel(SYS_memfd_create, "input", 0);
    ensure(kernel(SYS_pwrite64, file, all.data(), all.size(), 0) == std::ssize(all), "handover");
    return file;
}

std::string text_field(std::string_view name, std::string_view text) {
    return ",\"" + std::string(name) + "\":" + json_string(text);
}

std::string number_field(std::string_view name, std::int64_t number) {
    return ",\"" + std::string(name) + "\":" + std::to_string(number);
}

std::string bytes_field(std::string_view bytes) {
    return ",\"base64\":" + json_bytes(bytes);
}

void tell_squall(std::string_view type, std::string_view fields) {
    can_hand_over = false;
    flush_data();
    add_line("squall", {}, type, fields);
}

void send_control(const std::string& peer,
                  const std::string& connection,
                  std::string_view type,
                  std::string_view fields) {
    before_message();
    flush_data();
    add_line(peer, connection, type, fields);
}

void send_data(const std::string& peer, const std::string& connection, std::string_view bytes) {
    before_message();
    report_sender(peer);
    if (unsent.connection != connection) {
        flush_data();
        unsent.peer = peer;
        unsent.connection = connection;
    }
    unsent.bytes += bytes;
}

void write_output(std::string_view bytes) {
    if (self.streams == Streams::log) {
        write_log(bytes);
    } else if (self.streams != Streams::messages) {
        tell_squall("output", bytes_field(bytes));
    } else {
        for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;
             bytes.remove_prefix(end + 1)) {
            send_line(std::exchange(partial_line, {}).append(bytes.substr(0, end)));
        }
        partial_line += bytes;
    }
}

void write_log(std::string_view bytes) {
    log += bytes;
    last_words += bytes;
    if (last_words.size() > 2 * last_words_bytes) {
        last_words.erase(0, last_words.size() - last_words_bytes);
    }
}

void end_program(const std::string& how, int code, const std::string& stack) {
    publish_mapped_stores();
    log += replays ? "squall: the program ended with " + how + "\n" + stack : stack;
    end_life("crashed",
             text_field("how", how) + number_field("code", code) +
                 text_field("message", last_words) + text_field("stack", stack));
}

void end_at_limit(const std::string& what, std::string_view remedy, const std::string& stack) {
    log += "squall: the program " + what + "\n" + stack;
    end_life(
        "limit",
        text_field("problem", what) + text_field("remedy", remedy) + text_field("stack", stack));
}

}  // namespace squall::emulator
