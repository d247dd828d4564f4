#include "harness/jobs/experiment/emulated_host.hpp"

#include <atomic>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <sys/personality.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <utility>

#include <fmt/format.h>

#include "harness/drivers/emulated/launch.hpp"
#include "harness/drivers/lockstep/effects.hpp"
#include "harness/drivers/lockstep/hello.hpp"
#include "harness/drivers/process/node/preload.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/captured_child.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/support/os/python_shim.hpp"
#include "harness/support/program_kind.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/systems/dialect/body.hpp"
#include "harness/systems/maelstrom/messages.hpp"
#include "history/assert.hpp"

namespace squall::harness::experiment {

namespace {

constexpr rlim_t stack_bytes = rlim_t{8} << 20U;

const std::string& emulator_library() {
    static const std::string path = process::own_library("libsquall_emulator.so");
    return path;
}

os::Command under_emulator(os::Command command) {
    os::bypass_python_shim(command);
    process::preload(command.environment, emulator_library());
    command.environment.insert({{"TMPDIR", "/squall/tmp"},
                                {"PYTHONDONTWRITEBYTECODE", "1"},
                                // These differ between shells, and change the calls of runtimes.
                                {"PYTHONUNBUFFERED", "1"},
                                {"RUST_BACKTRACE", "1"},
                                {"LC_ALL", "C.UTF-8"},
                                {"TERM", "dumb"},
                                {"TZ", "UTC0"},
                                // OpenSSL would mix RDRAND and RDSEED into its seeds.
                                {"OPENSSL_ia32cap", "~0x4000000000000000:~0x40000"}});
    // Addresses reach hash orders and uninitialized bytes. If a container forbids this, the
    // determinism check reports any effect. Mappings begin below the stack's limit.
    command.before_exec = [] {
        ::personality(ADDR_NO_RANDOMIZE);
        const rlimit stack{stack_bytes, stack_bytes};
        ::setrlimit(RLIMIT_STACK, &stack);
        return true;
    };
    return command;
}

constexpr std::chrono::seconds probe_patience(3);

struct Probe {
    std::string output;
    std::string limit;
};

/// Collects the output of a step, and confirms its syncs in `inbox`. Returns the next deadline.
Time finish_probe_step(EmulatedHost& host, std::string& output, std::string& inbox) {
    HostOffer offer;
    offer.emulated = true;
    for (;;) {
        const lockstep::Effect effect = lockstep::read_effect(host.receive(), "n1", 1, offer);
        if (const auto* written = std::get_if<lockstep::ProgramOutput>(&effect)) {
            output += written->is_log ? "" : written->bytes;
        } else if (const auto* disk = std::get_if<lockstep::DiskOperation>(&effect);
                   disk && disk->is_sync()) {
            inbox += emulated::line_to(
                "n1", fmt::format(R"("type":"synced","id":{})", disk->number.value_or(0)));
        } else if (const auto* end = std::get_if<lockstep::StepEnd>(&effect)) {
            return end->wake;
        }
    }
}

/// Steps a program that has no peers, until it ends, writes `wanted`, or only waits.
Probe probe(const std::vector<std::string>& words,
            const char* streams,
            std::string input,
            std::string_view wanted,
            history::Duration patience = probe_patience) {
    constexpr int steps_max = 500;
    const emulated::Launch launch{.command = {words.front(),
                                              {words.begin() + 1, words.end()},
                                              {},
                                              {{"SQUALL_DATA_DIR", emulated::data_directory},
                                               {"RAFT_DATA_DIR", emulated::data_directory}}},
                                  .streams = streams,
                                  .input = std::move(input)};
    Probe found;
    try {
        EmulatedHost host(patience);
        std::string inbox = emulated::helper_start("n1", 1, launch);
        Time wake{};
        for (int step = 0; step < steps_max && wake != Time::max(); ++step) {
            const Time now = wake;
            host.send(
                std::exchange(inbox, {}) +
                emulated::line_to("n1", fmt::format(R"("type":"step","now":{})", now.count())));
            const Time due = finish_probe_step(host, found.output, inbox);
            wake = found.output.find(wanted) != std::string::npos ? Time::max()
                   : inbox.empty()                                ? due
                                                                  : now;
        }
    } catch (const lockstep::HostFailure& failure) {
        found.limit = failure.problem;
    } catch (const Failure&) {
        // The run reports a program that cannot start.
    }
    return found;
}

}  // namespace

EmulatedHost::EmulatedHost(history::Duration patience) : patience_(patience) {}

EmulatedHost::~EmulatedHost() {
    for (const auto& [name, process] : processes_) {
        process->kill();
    }
}

void EmulatedHost::send(std::string_view lines) {
    input_ += lines;
}

void EmulatedHost::start(const std::string& name, std::string_view line) {
    const os::Command command = under_emulator(emulated::command_in(line));
    if (const std::string obstacle = obstacle_to_emulation(command.program); !obstacle.empty()) {
        throw Failure(obstacle);
    }
    // Only clients come in numbers, and only an interpreter is slow to start.
    OriginalProcess* original = nullptr;
    if (const std::string_view program = dialect::value_at(line, "body.program");
        name.starts_with('c') && dialect::value_at(program, "streams") == R"("bytes")" &&
        std::filesystem::path(command.program).filename().string().starts_with("python")) {
        original = &originals_.try_emplace(std::string(program), command, patience_).first->second;
    }
    auto process = std::make_unique<HostProcess>(command, patience_, original);
    process->share(processor_);
    processes_[name] = std::move(process);
    if (name.starts_with('n')) {
        lives_[name].push_back(command);
    }
}

/// Hands the input up to the next `step` to its process.
void EmulatedHost::dispatch() {
    constexpr std::string_view from_squall = R"({"src":"squall","dest":")";
    for (std::size_t at = dispatched_; !in_step_;) {
        const std::size_t end = input_.find('\n', at);
        SQUALL_ASSERT(end != std::string::npos);
        const std::string_view line = std::string_view(input_).substr(at, end - at);
        at = end + 1;
        if (!line.starts_with(from_squall)) {
            continue;
        }
        const std::string_view rest = line.substr(from_squall.size());
        const std::string_view name = rest.substr(0, rest.find('"'));
        const auto is = [body = rest.substr(name.size())](std::string_view type) {
            constexpr std::string_view opening = R"(","body":{"type":")";
            return body.starts_with(opening) && body.substr(opening.size()).starts_with(type);
        };
        if (is("start\"")) {
            start(std::string(name), line);
        } else if (is("step\"")) {
            current_ = processes_.at(std::string(name)).get();
            current_->send(std::string_view(input_).substr(dispatched_, at - dispatched_));
            dispatched_ = at;
            in_step_ = true;
        } else if (is("stop\"")) {
            if (const auto stopped = processes_.extract(std::string(name))) {
                stopped.mapped()->kill();
            }
            current_ = nullptr;
            dispatched_ = at;
        }
    }
    if (dispatched_ == input_.size()) {
        input_.clear();
        dispatched_ = 0;
    }
}

std::string_view EmulatedHost::receive() {
    dispatch();
    const std::string_view line = current_->receive();
    constexpr std::size_t step_end_bytes_max = 120;
    in_step_ = line.size() > step_end_bytes_max ||
               line.find(R"(","dest":"squall","body":{"type":"step_ok")") == std::string_view::npos;
    return line;
}

std::string EmulatedHost::take_errors() {
    return current_ == nullptr ? "" : current_->take_errors();
}

std::map<std::string, std::string> EmulatedHost::replay_scripts() const {
    std::map<std::string, std::string> scripts;
    std::error_code ignored;
    for (const auto& [name, commands] : lives_) {
        std::string& script = scripts[fmt::format("nodes/{}/replay.sh", name.substr(1))] =
            fmt::format(
                "# sh replay.sh [INCARNATION] [gdb [OPTION...]] repeats this node alone, and "
                "prints its log.\n"
                "export SQUALL_REPLAY=\"$(realpath \"$(dirname \"$0\")\")/input.jsonl\" "
                "SQUALL_LIFE={}\n"
                "case $1 in [0-9]*) SQUALL_LIFE=$1; shift ;; esac\n"
                "ulimit -s {}\ncd {} || exit\ncase $SQUALL_LIFE in\n",
                commands.size(),
                stack_bytes >> 10U,
                as_shell_words({std::filesystem::current_path(ignored)}));
        for (std::size_t life = 0; life < commands.size(); ++life) {
            const os::Command& command = commands[life];
            std::vector<std::string> wrapper{"env"};
            for (const auto& [variable, value] : command.environment) {
                wrapper.push_back(fmt::format("{}={}", variable, value));
            }
            std::vector<std::string> words = command.arguments;
            words.insert(words.begin(), command.program);
            script += fmt::format("  {}) wrapper={} program={} ;;\n",
                                  life + 1,
                                  as_shell_word(as_shell_words(wrapper)),
                                  as_shell_word(as_shell_words(words)));
        }
        script += R"(  *) echo "there is no incarnation $SQUALL_LIFE" >&2; exit 64 ;;
esac
[ $# -gt 0 ] || eval "exec setarch -R $wrapper $program"
debugger=$1; shift
set -- "$debugger" -iex 'handle SIGSYS SIGVTALRM nostop noprint pass' -iex "set exec-wrapper $wrapper" "$@"
eval "exec \"\$@\" --args $program"
)";
    }
    return scripts;
}

std::string obstacle_to_emulation(const std::string& program) {
    if (!std::filesystem::exists(emulator_library())) {
        return fmt::format("{} is missing, and exists only for x86-64; use squall run",
                           emulator_library());
    }
    if (emulator_library().find_first_of(" :") != std::string::npos) {
        return fmt::format(
            "{} cannot be preloaded; move Squall to a path without spaces and colons",
            emulator_library());
    }
    if (struct stat file{};
        (::stat(program.c_str(), &file) == 0 && (file.st_mode & (S_ISUID | S_ISGID)) != 0) ||
        ::getxattr(program.c_str(), "security.capability", nullptr, 0) > 0) {
        return fmt::format("{} gains privileges, so it would ignore the emulator; use a plain copy",
                           program);
    }
    const std::string_view kind =
        obstacle_in(program, [](const std::string& path, std::size_t offset, std::size_t size) {
            std::ifstream file(path, std::ios::binary);
            std::string bytes(size, '\0');
            file.seekg(static_cast<std::streamoff>(offset)).read(bytes.data(), std::ssize(bytes));
            bytes.resize(static_cast<std::size_t>(file.gcount()));
            return bytes;
        });
    const std::string_view alternative =
        kind == "a Go program"        ? "write a host with the Go SDK (docs/guides/simulate.md)"
        : kind == "statically linked" ? "link it dynamically"
                                      : "write a host (docs/guides/simulate.md)";
    return kind.empty()
               ? ""
               : fmt::format(
                     "{} is {}, which the simulator cannot run unchanged; use squall run, or {}",
                     program,
                     kind,
                     alternative);
}

std::string limit_of_command(const std::vector<std::string>& command) {
    static std::mutex mutex;
    static std::map<std::vector<std::string>, std::string> limits;
    const std::scoped_lock lock(mutex);
    if (!limits.contains(command)) {
        limits[command] = obstacle_to_emulation(command.front()).empty()
                              ? probe(command, "command", {}, std::string_view("\0\0", 2)).limit
                              : "is a Go, Java or static program";
    }
    return limits.at(command);
}

bool is_maelstrom_program(const std::vector<std::string>& command) {
    if (!obstacle_to_emulation(command.front()).empty()) {
        return false;
    }
    const Probe init = probe(command, "bytes", maelstrom::init_line(1, NodeNames(1), 1), "init_ok");
    const bool initializes = init.output.find("init_ok") != std::string::npos;
    // A program may speak both protocols. On a busy machine, a late `hello_ok` would silently make
    // it a Maelstrom program. The longer wait delays only one that spins on an unknown message.
    const history::Duration patience = initializes ? 20 * probe_patience : probe_patience;
    if (!initializes && init.limit.empty()) {
        return false;
    }
    const Probe hello =
        probe(command, "bytes", std::string(lockstep::hello_line), "hello_ok", patience);
    if (hello.output.find("hello_ok") != std::string::npos) {
        return false;
    }
    // Hosts may do what the emulator forbids, so a limit cannot be an error.
    const std::string& limit = initializes ? hello.limit : init.limit;
    if (static std::atomic<bool> warned; !limit.empty() && !warned.exchange(true)) {
        fmt::print(stderr,
                   "squall: {} runs as {} in the emulator it {}; choose with --system host or "
                   "--system maelstrom\n",
                   command.front(),
                   initializes ? "a Maelstrom program, because after a host's hello"
                               : "a host, with real files and sockets, because",
                   limit);
    }
    return initializes;
}

}  // namespace squall::harness::experiment
