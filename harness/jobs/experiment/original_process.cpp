#include "harness/jobs/experiment/original_process.hpp"

#include <cerrno>
#include <chrono>
#include <cstring>
#include <sys/socket.h>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "harness/drivers/lockstep/host.hpp"
#include "harness/support/failure.hpp"

namespace squall::harness::experiment {

OriginalProcess::OriginalProcess(os::Command command, history::Duration patience)
    : io_(std::make_unique<boost::asio::io_context>()) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        throw Failure(fmt::format("cannot create a socket pair: {}", std::strerror(errno)));
    }
    requests_ = os::Descriptor(ends[0]);
    const os::Descriptor theirs(ends[1]);
    const timeval limit{std::chrono::ceil<std::chrono::seconds>(patience).count(), 0};
    ::setsockopt(requests_.number(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
    command.input = theirs.number();
    command.log_file = "/dev/null";
    command.environment["SQUALL_EMULATOR_ORIGINAL"] = "1";
    child_.emplace(*io_, command, [](int) {});
}

OriginalProcess::~OriginalProcess() = default;

std::optional<pid_t> OriginalProcess::copy(const std::array<int, 3>& streams) {
    char byte = 0;
    iovec data{&byte, 1};
    alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(streams))> control{};
    const cmsghdr header{CMSG_LEN(sizeof(streams)), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(control.data(), &header, sizeof(header));
    std::memcpy(&control[CMSG_LEN(0)], streams.data(), sizeof(streams));
    const msghdr message{nullptr, 0, &data, 1, control.data(), control.size(), 0};
    if (::sendmsg(requests_.number(), &message, MSG_NOSIGNAL) != 1) {
        return std::nullopt;
    }
    pid_t id = 0;
    const ssize_t size = TEMP_FAILURE_RETRY(::recv(requests_.number(), &id, sizeof(id), 0));
    if (size < 0 && errno == EAGAIN) {
        throw lockstep::HostFailure{.problem = "did not finish its imports in time",
                                    .remedy = "raise system.ready_within"};
    }
    return size == sizeof(id) ? std::optional(id) : std::nullopt;
}

}  // namespace squall::harness::experiment
