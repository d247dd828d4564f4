#include "harness/jobs/compare/work/runner.hpp"

#include <cerrno>
#include <charconv>
#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <tuple>
#include <unistd.h>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/compare/probes.hpp"
#include "harness/jobs/compare/recorded_run.hpp"
#include "harness/run/members.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/child.hpp"
#include "harness/support/os/descriptor.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/tool.hpp"
#include "history/assert.hpp"
#include "history/text_input.hpp"
#include "nemesis/mistake.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::compare::work {
namespace {

using Clock = std::chrono::steady_clock;

/// Simulations take milliseconds; one that takes so long does not end.
constexpr auto answer_within = std::chrono::seconds(60);
constexpr std::size_t line_bytes_max = 64 * 1024;

struct Gone {};

struct Late {};

bool asks_for_queues_or_locks(const Plan& plan) {
    return workloads::uses(plan.workload, workloads::Interface::queues) ||
           workloads::uses(plan.workload, workloads::Interface::locks);
}

}  // namespace

/// The child and both ends of its pipes that are ours, never blocking.
class CompareRunner::Pipes {
  public:
    Pipes(const std::string& program,
          const std::string& log,
          const std::string& counters,
          const std::atomic<int>& stop_requests)
        : stop_requests_(stop_requests) {
        os::Descriptor input;
        os::Descriptor output;
        std::tie(input, in_) = os::make_pipe("pipe");
        std::tie(out_, output) = os::make_pipe("pipe");
        ::fcntl(in_.number(), F_SETFL, O_NONBLOCK);
        ::fcntl(out_.number(), F_SETFL, O_NONBLOCK);
        child_.emplace(io_,
                       os::Command{.program = program,
                                   .arguments = {},
                                   .log_file = log,
                                   .environment = {{compare::counters_variable, counters}},
                                   .input = input.number(),
                                   .output = output.number()},
                       [](int /*status*/) {});
    }

    void write(std::string_view bytes) {
        const auto deadline = Clock::now() + answer_within;
        while (!bytes.empty()) {
            const ssize_t written = ::write(in_.number(), bytes.data(), bytes.size());
            if (written > 0) {
                bytes.remove_prefix(static_cast<std::size_t>(written));
            } else if (errno == EAGAIN || errno == EINTR) {
                wait_for(in_.number(), POLLOUT, deadline);
            } else {
                throw Gone();
            }
        }
    }

    std::string read_line() {
        const auto deadline = Clock::now() + answer_within;
        std::size_t end = buffer_.find('\n');
        while (end == std::string::npos) {
            if (buffer_.size() > line_bytes_max) {
                throw Gone();
            }
            read_some(deadline);
            end = buffer_.find('\n');
        }
        return read_bytes(end + 1).substr(0, end);
    }

    std::string read_bytes(std::size_t size) {
        const auto deadline = Clock::now() + answer_within;
        while (buffer_.size() < size) {
            read_some(deadline);
        }
        std::string bytes = buffer_.substr(0, size);
        buffer_.erase(0, size);
        return bytes;
    }

    /// After it is gone.
    std::string describe_end() {
        if (child_->wait(std::chrono::seconds(5)) && child_->status()) {
            return os::describe_exit(*child_->status());
        }
        return "no response";
    }

  private:
    void read_some(Clock::time_point deadline) {
        char block[65536];
        const ssize_t got = ::read(out_.number(), block, sizeof block);
        if (got > 0) {
            buffer_.append(block, static_cast<std::size_t>(got));
        } else if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
            wait_for(out_.number(), POLLIN, deadline);
        } else {
            throw Gone();
        }
    }

    void wait_for(int file, short what, Clock::time_point deadline) const {
        pollfd poller{file, what, 0};
        ::poll(&poller, 1, 200);
        if (stop_requests_ > 0) {
            throw os::Interrupted();
        }
        if (Clock::now() > deadline) {
            throw Late();
        }
    }

    const std::atomic<int>& stop_requests_;
    boost::asio::io_context io_;
    std::optional<os::Child> child_;  ///< It ends after the pipes are closed.
    os::Descriptor in_;
    os::Descriptor out_;
    std::string buffer_;
};

CompareRunner::CompareRunner(std::string program,
                             std::string log,
                             const std::atomic<int>& stop_requests,
                             std::string counters)
    : program_(std::move(program)),
      log_(std::move(log)),
      stop_requests_(stop_requests),
      counters_(std::move(counters)) {
    // A runner that is gone is noticed by what write says. Blocked, not ignored: what is ignored
    // would stay so in the nodes that are started later.
    sigset_t pipes;
    ::sigemptyset(&pipes);
    ::sigaddset(&pipes, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &pipes, nullptr);
    launch();
}

CompareRunner::~CompareRunner() = default;

void CompareRunner::launch() {
    pipes_.reset();
    pipes_ = std::make_unique<Pipes>(program_, log_, counters_, stop_requests_);
    std::string greeting;
    try {
        greeting = pipes_->read_line();
    } catch (const Gone&) {
        throw Failure(fmt::format("{} ended at once: {}", program_, pipes_->describe_end()));
    } catch (const Late&) {
        throw Failure(program_ + " does not respond");
    }
    const auto json = nlohmann::json::parse(greeting, nullptr, false);
    if (!json.is_object() || json.value("squall_runner", 0) != compare::runner_version) {
        throw Failure(fmt::format("{} responds with {}, not with version {}",
                                  program_,
                                  history::printable(greeting),
                                  compare::runner_version));
    }
    knows_members_ = json.value("members", false);
    knows_transactions_ = json.value("transactions", false);
    knows_retries_ = json.value("retries", false);
    knows_search_ = json.value("search", false);
    knows_extra_checks_ = json.value("extra_checks", false);
    knows_ignored_checks_ = json.value("ignored_checks", false);
    knows_mistakes_ = json.value("mistakes", false);
    knows_queues_ = json.value("queues", false);
    knows_triggers_ = json.value("triggers", false);
    knows_sizes_ = json.value("sizes", false);
    knows_upkeep_ = json.value("upkeep", false);
    knows_idle_ = json.value("idle", false);
}

Plan CompareRunner::without_unknown_faults(Plan plan) const {
    if (!knows_triggers_) {
        plan.clients_back_off = false;
        plan.mix_period = plan.episode_gap = {};
        // Wide ramps and some triggered faults have no earlier form.
        std::erase_if(plan.faults, [](const nemesis::PlannedFault& fault) {
            return (fault.name == "ramp" && fault.shape.find(':') != std::string::npos) ||
                   (fault.when &&
                    (fault.at == Time{} || fault.shape == "deaf" || fault.shape == "mute"));
        });
        if (std::ranges::count(plan.faults, "ramp", &nemesis::PlannedFault::name) == 0) {
            std::erase(plan.fault_classes, "ramp");
        }
        for (nemesis::PlannedFault& fault : plan.faults) {
            fault.when.reset();
        }
    }
    if (!knows_sizes_) {
        plan.value_bytes = 0;
        std::erase(plan.fault_classes, "bandwidth");
        std::erase_if(plan.faults, [](const auto& fault) { return fault.name == "bandwidth"; });
    }
    plan.idle_from = knows_idle_ ? plan.idle_from : Time{};
    if (!knows_upkeep_) {
        std::erase_if(plan.faults, nemesis::is_upkeep);
        plan.link_latency = {};
    }
    if (!knows_mistakes_) {
        plan.streamed_snapshots = false;
        std::erase(plan.fault_classes, "catch-up");
        std::erase_if(plan.faults, [](const nemesis::PlannedFault& fault) {
            return fault.name == "catch-up" || nemesis::mistake_of(fault) != nemesis::Mistake::none;
        });
    }
    return plan;
}

void CompareRunner::start(const Plan& plan) {
    Plan known = knows_members_ ? plan : with_fixed_members(plan);
    if (!knows_transactions_ || (!knows_queues_ && asks_for_queues_or_locks(plan))) {
        known = with_single_operations(std::move(known));
    }
    known.retry_faults = known.retry_faults && knows_retries_;
    // Runners do not return the audit's history, and older ones reject these fields.
    known.audit = false;
    known.full_recovery = false;
    known.late_bound = {};
    known.write_once_rate = 0;
    known.faults_wait = false;
    known.power_during_sync = false;
    known.strict_names = false;
    known.ordered_journal = false;
    if (!knows_ignored_checks_) {
        known.ignored_checks.clear();
    }
    if (!knows_extra_checks_) {
        known.extra_checks.clear();
    }
    const std::string text = to_json(without_unknown_faults(std::move(known)));
    try {
        pipes_->write(fmt::format("run {}\n", text.size()));
        pipes_->write(text);
    } catch (const Gone&) {
        return;  // `await` finds it gone.
    } catch (const Late&) {
        return;
    }
}

SimulatedHead CompareRunner::await() {
    SimulatedHead head;
    std::string line;
    try {
        line = pipes_->read_line();
    } catch (const Gone&) {
        head.died = pipes_->describe_end();
        // A failed assertion of the harness is not a crash of the tested Raft.
        const std::string output = os::content_of(log_);
        if (const std::size_t at = output.rfind(history::assertion_prefix);
            at != std::string::npos) {
            throw Failure(program_ + ": " + output.substr(at, output.find('\n', at) - at));
        }
        launch();
        return head;
    } catch (const Late&) {
        head.died = fmt::format("it did not end within {} s", answer_within.count());
        head.hung = true;
        launch();
        return head;
    }
    const auto json = nlohmann::json::parse(line, nullptr, false);
    if (!json.is_object()) {
        throw Failure(program_ + " sent a response that is not JSON");
    }
    if (json.contains("error")) {
        throw Failure(fmt::format("the simulator of that build does not accept the plan: {}",
                                  history::printable(json["error"].dump())));
    }
    head.digest = json.value("digest", "");
    head.processor_time = std::chrono::nanoseconds(json.value("processor_ns", std::uint64_t{0}));
    return head;
}

std::string CompareRunner::recording() {
    try {
        pipes_->write("record\n");
        const std::string line = pipes_->read_line();
        std::size_t size = 0;
        const auto parsed = std::from_chars(line.data(), line.data() + line.size(), size);
        if (parsed.ec != std::errc{} || size > compare::recorded_bytes_max) {
            throw Failure(program_ + " has no recording");
        }
        return pipes_->read_bytes(size);
    } catch (const Gone&) {
        throw Failure(program_ + " ended while it sent a recorded run: " + pipes_->describe_end());
    } catch (const Late&) {
        throw Failure(program_ + " did not send the recorded run in time");
    }
}

}  // namespace squall::harness::compare::work
