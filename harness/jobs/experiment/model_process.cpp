#include "harness/jobs/experiment/model_process.hpp"

#include <array>
#include <csignal>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <fmt/format.h>

#include "checker/explain/abridged.hpp"
#include "history/assert.hpp"

namespace squall::harness::experiment {
namespace {

constexpr time_t response_seconds_max = 60;
constexpr std::size_t response_bytes_max = std::size_t{16} << 20U;

}  // namespace

ModelProcess::ModelProcess(const std::vector<std::string>& command) {
    SQUALL_ASSERT(!command.empty());
    std::array<int, 2> ends{};
    // Unlike a pipe, a socket has timeouts, and can be written without SIGPIPE.
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        throw Failure("cannot create a socket: " + std::generic_category().message(errno));
    }
    socket_ = os::Descriptor(ends[0]);
    const os::Descriptor other(ends[1]);
    const timeval limit{.tv_sec = response_seconds_max, .tv_usec = 0};
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) {
        ::setsockopt(socket_.number(), SOL_SOCKET, option, &limit, sizeof limit);
    }
    std::vector<std::string> words = command;
    std::vector<char*> arguments(words.size() + 1);
    for (std::size_t i = 0; i < words.size(); ++i) {
        arguments[i] = words[i].data();
    }
    process_ = ::fork();
    if (process_ < 0) {
        throw Failure("cannot create a process: " + std::generic_category().message(errno));
    }
    if (process_ == 0) {
        ::setpgid(0, 0);  // A run that the user interrupts is still checked.
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        ::dup2(other.number(), STDIN_FILENO);
        ::dup2(other.number(), STDOUT_FILENO);
        ::execvp(arguments[0], arguments.data());
        std::perror(arguments[0]);
        ::_exit(127);
    }
}

ModelProcess::~ModelProcess() {
    ::kill(process_, SIGKILL);
    ::waitpid(process_, nullptr, 0);
}

std::string ModelProcess::exchange(const std::string& request) {
    const auto require_progress = [&](ssize_t bytes) {
        if (bytes < 0 && errno == EAGAIN) {
            fail(
                fmt::format("did not respond within {} s; it must flush its output after each line",
                            response_seconds_max),
                request);
        }
        if (bytes == 0 || (bytes < 0 && errno != EINTR)) {
            fail("exited without a response", request);
        }
        return static_cast<std::size_t>(std::max<ssize_t>(bytes, 0));
    };
    const std::string line = request + '\n';
    for (std::string_view rest = line; !rest.empty();) {
        rest.remove_prefix(
            require_progress(::send(socket_.number(), rest.data(), rest.size(), MSG_NOSIGNAL)));
    }
    std::string response;
    for (std::size_t searched = 0; response.find('\n', searched) == std::string::npos;) {
        if (searched = response.size(); searched > response_bytes_max) {
            fail("wrote a line of more than 16 MiB", request);
        }
        std::array<char, 4096> block{};
        response.append(block.data(),
                        require_progress(::recv(socket_.number(), block.data(), block.size(), 0)));
    }
    if (response.find('\n') + 1 != response.size()) {
        fail("wrote more than one line; use stderr for debugging output", request);
    }
    response.pop_back();
    return response;
}

void ModelProcess::fail(const std::string& problem, const std::string& request) {
    throw Failure(fmt::format(
        "the model program {}; the request was {}", problem, checker::abridged_text(request)));
}

}  // namespace squall::harness::experiment
