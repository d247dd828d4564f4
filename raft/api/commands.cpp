#include "raft/api/commands.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/api/command_log.hpp"
#include "raft/api/member_changes.hpp"
#include "raft/api/monotonic_clock.hpp"

namespace squall::raft::api::commands {

namespace {

[[nodiscard]] std::optional<Error> too_long(const std::string& command) {
    if (command.size() <= longest_message_bytes) {
        return std::nullopt;
    }
    return Error{fmt::format("the command has {} bytes, {} are possible: append it in parts",
                             command.size(),
                             longest_message_bytes)};
}

/// The library's sum of the time and a longer timeout could overflow.
[[nodiscard]] Duration bounded(Duration timeout) {
    return std::clamp<Duration>(timeout, Duration::zero(), std::chrono::hours(1));
}

/// The answer, if it comes in time.
template <typename Response>
[[nodiscard]] Response answer_within(std::future<Response> answer,
                                     std::chrono::nanoseconds patience,
                                     Error late) {
    const bool in_time = answer.wait_for(bounded(patience)) == std::future_status::ready;
    return in_time ? answer.get() : Response(std::move(late));
}

[[nodiscard]] CommandLog& checked(const std::shared_ptr<CommandLog>& log) {
    if (log == nullptr) {
        throw std::logic_error(
            "this handle was moved from: copy it instead, or get one from `run`");
    }
    return *log;
}

/// For a call that waits for the node.
[[nodiscard]] CommandLog& awaited(const std::shared_ptr<CommandLog>& log) {
    checked(log).require_other_thread();
    return *log;
}

/// What a node that was started from addresses owns.
struct PortAndDirectory {
    PortAndDirectory(const TcpClusterConfig& config, const std::string& directory)
        : cluster(config), log(directory, cluster.id()) {}

    TcpCluster cluster;  ///< First, so that a port that is taken leaves no directory behind.
    DiskLogStore log;
};

[[nodiscard]] Commands handles_of(const std::shared_ptr<CommandLog>& log) {
    return {Client(log), Committed(log)};
}

}  // namespace

AppendResponse Client::append_cmd(std::string command) {
    if (std::optional<Error> error = too_long(command)) {
        return *std::move(error);
    }
    return answer_within(awaited(log_).append(std::move(command), CommandLog::Until::appended),
                         std::chrono::minutes(1),
                         {"the disk is too slow; the command may still be appended", true});
}

AppendResponse Client::commit_cmd(std::string command, std::chrono::nanoseconds patience) {
    if (std::optional<Error> error = too_long(command)) {
        return *std::move(error);
    }
    return answer_within(awaited(log_).append(std::move(command), CommandLog::Until::committed),
                         patience,
                         {"the command is not committed yet, but may still be", true});
}

CurrentResponse Client::current(std::chrono::nanoseconds patience) {
    return answer_within(
        awaited(log_).current(), patience, {"no majority has answered in time: ask again"});
}

MembersResponse Client::change_members(std::vector<MemberChange> changes,
                                       std::chrono::nanoseconds timeout) {
    const Time deadline = monotonic_now() + bounded(timeout);
    return answer_within(awaited(log_).change_members(std::move(changes), deadline),
                         timeout,
                         MemberChanges::timed_out());
}

Membership Client::members() const {
    return checked(log_).members();
}

Status Client::status() const {
    return checked(log_).status();
}

std::string Client::failure() const {
    return checked(log_).failure();
}

void Client::stop() {
    checked(log_).stop();
}

std::optional<Delivery> Committed::next(std::chrono::nanoseconds patience) {
    return checked(log_).deliveries().next(patience);
}

void Committed::skip_to(Index index) {
    checked(log_).deliveries().skip_to(index);
}

bool Committed::ended() const {
    return checked(log_).deliveries().ended();
}

Commands run(Config config) {
    return handles_of(std::make_shared<CommandLog>(std::move(config)));
}

Commands run(TcpClusterConfig cluster, const std::string& directory, RunOptions options) {
    if (!cluster.tcp.logger) {
        cluster.tcp.logger = options.logger;
    }
    auto owned = std::make_shared<PortAndDirectory>(cluster, directory);
    replica::ReplicaConfig base;
    base.core = std::move(options.core);
    Config config{owned->cluster.config(std::move(base)).core,
                  owned->log,
                  owned->cluster.transport(),
                  options.first,
                  options.keep,
                  owned->cluster.addresses(),
                  options.snapshot_interval,
                  std::move(options.logger)};
    return handles_of(std::make_shared<CommandLog>(std::move(config), std::move(owned)));
}

}  // namespace squall::raft::api::commands
