#include "harness/jobs/check/check_jobs.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <poll.h>
#include <span>
#include <string_view>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "harness/support/failure.hpp"
#include "harness/support/os/descriptor.hpp"
#include "history/assert.hpp"
#include "history/formats/format.hpp"

namespace squall::harness::check {
namespace {

using Clock = std::chrono::steady_clock;

[[noreturn]] void fail(const char* what) {
    throw Failure(fmt::format("{}: {}", what, std::generic_category().message(errno)));
}

/// Files that one process judges, one after the other.
struct Batch {
    std::size_t next = 0;
    std::size_t end = 0;
};

struct Job {
    Batch files;
    pid_t process = -1;
    /// The read end of the pipe: each message follows a line with its kind and size.
    os::Descriptor results;
    Clock::time_point begun;  ///< With the file that it judges now.
    std::string text;         ///< The beginning of its next message.
    bool out_of_time = false;
    std::string progress{};  ///< Its last message about that file.
};

/// Messages that tell how far a file is; and the last one about it.
constexpr char progress_message = 'p';
constexpr char result_message = 'r';

/// To start a process takes longer than to judge a small file. So many of them share one.
constexpr std::size_t batch_max = 64;
constexpr std::uintmax_t small_file_bytes = std::uintmax_t{1} << 18U;

bool is_small(const std::string& file) {
    std::error_code error;
    const std::string history = history::formats::history_in(file);
    const bool regular = std::filesystem::is_regular_file(history, error);
    const std::uintmax_t size = regular ? std::filesystem::file_size(history, error) : 0;
    return regular && !error && size <= small_file_bytes;
}

double peak_mb(const rusage& usage) {
    return static_cast<double>(usage.ru_maxrss) / 1024;
}

void send_checked(int descriptor, char kind, const CheckedFile& checked) {
    const std::string bytes = to_bytes(checked);
    const std::string message = kind + std::to_string(bytes.size()) + '\n' + bytes;
    std::string_view rest = message;
    while (!rest.empty()) {
        const ssize_t wrote = ::write(descriptor, rest.data(), rest.size());
        if (wrote < 0 && errno != EINTR) {
            _exit(1);
        }
        rest.remove_prefix(wrote < 0 ? 0 : static_cast<std::size_t>(wrote));
    }
}

void judge(const std::string& file, const CheckFileOptions& options, int results) {
    CheckedFile checked;
    try {
        checked = check_file(file, options, [&](const CheckedFile& so_far) {
            checked = so_far;  // A violation stands even if its explanation runs out of memory.
            send_checked(results, progress_message, so_far);
        });
    } catch (const std::bad_alloc&) {
        checked.file = file;
        checked.reason = "out of memory";
    } catch (const std::exception& error) {
        checked.file = file;
        checked.error = file + ": " + error.what();
    }
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    checked.peak_mb = peak_mb(usage);
    send_checked(results, result_message, checked);
}

/// All that the child does.
[[noreturn]] void judge_all(std::span<const std::string> files,
                            const CheckFileOptions& options,
                            int results,
                            pid_t parent) {
    // With squall dies what it started, also if it did so a moment ago.
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) {
        _exit(1);
    }
    for (const std::string& file : files) {
        judge(file, options, results);
    }
    _exit(0);
}

class Jobs {
  public:
    Jobs(const std::vector<std::string>& files,
         const CheckFileOptions& options,
         const CheckJobs& jobs,
         const std::function<void(const CheckedFile&)>& done)
        : files_(files), options_(options), jobs_(jobs), done_(done), results_(files.size()) {}

    Jobs(const Jobs&) = delete;
    Jobs& operator=(const Jobs&) = delete;

    ~Jobs() {
        for (const Job& job : running_) {
            ::kill(job.process, SIGKILL);
            ::waitpid(job.process, nullptr, 0);
        }
    }

    void run() {
        while (handed_out_ < files_.size()) {
            while (running_.size() < jobs_.at_once &&
                   (!interrupted_.empty() || begun_ < files_.size())) {
                begin(next_batch());
            }
            wait();
            while (handed_out_ < files_.size() && results_[handed_out_]) {
                done_(*results_[handed_out_]);
                results_[handed_out_++].reset();
            }
        }
    }

  private:
    /// What a process left behind when it was stopped; else files that nobody has begun.
    Batch next_batch() {
        if (!interrupted_.empty()) {
            const Batch left = interrupted_.back();
            interrupted_.pop_back();
            return left;
        }
        Batch batch{begun_, begun_ + 1};
        const std::size_t share = (files_.size() + jobs_.at_once - 1) / jobs_.at_once;
        const std::size_t most = std::min({share, batch_max, files_.size() - begun_});
        if (is_small(files_[batch.next])) {
            while (batch.end - batch.next < most && is_small(files_[batch.end])) {
                ++batch.end;
            }
        }
        begun_ = batch.end;
        return batch;
    }

    void begin(const Batch& batch) {
        auto [reader, writer] = os::make_pipe("a pipe cannot be created");
        std::fflush(nullptr);
        const pid_t parent = ::getpid();
        const pid_t child = ::fork();
        if (child < 0) {
            fail("a process cannot be created");
        }
        if (child == 0) {
            reader = os::Descriptor();
            judge_all(std::span(files_).subspan(batch.next, batch.end - batch.next),
                      options_,
                      writer.number(),
                      parent);
        }
        running_.push_back({batch, child, std::move(reader), Clock::now(), "", false});
    }

    /// Until one of them said something, ended, or ran out of time.
    void wait() {
        std::vector<pollfd> polled;
        int timeout_ms = -1;
        for (Job& job : running_) {
            polled.push_back({job.results.number(), POLLIN, 0});
            if (!jobs_.time || job.out_of_time) {
                continue;
            }
            const auto left = *jobs_.time - (Clock::now() - job.begun);
            if (left <= std::chrono::nanoseconds(0)) {
                job.out_of_time = true;
                ::kill(job.process, SIGKILL);
                continue;
            }
            const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(left).count() + 1;
            const int bounded = static_cast<int>(std::min<long long>(ms, 1'000'000));
            timeout_ms = timeout_ms < 0 ? bounded : std::min(timeout_ms, bounded);
        }
        if (::poll(polled.data(), polled.size(), timeout_ms) < 0 && errno != EINTR) {
            fail("poll");
        }
        for (std::size_t i = polled.size(); i > 0; --i) {
            if (polled[i - 1].revents != 0) {
                receive(i - 1);
            }
        }
    }

    void receive(std::size_t at) {
        std::array<char, 8192> block{};
        Job& job = running_[at];
        const ssize_t got = ::read(job.results.number(), block.data(), block.size());
        if (got > 0) {
            job.text.append(block.data(), static_cast<std::size_t>(got));
            take_results(job);
            return;
        }
        if (got < 0 && errno == EINTR) {
            return;
        }
        rusage usage{};
        int status = 0;
        while (::wait4(job.process, &status, 0, &usage) < 0 && errno == EINTR) {
        }
        const Job ended = std::move(job);
        running_.erase(running_.begin() + static_cast<std::ptrdiff_t>(at));
        if (ended.files.next == ended.files.end) {
            return;
        }
        if (WIFEXITED(status) && WEXITSTATUS(status) == history::assertion_exit_code) {
            throw Failure(files_[ended.files.next] + ": an assertion of the checker failed");
        }
        CheckedFile checked = result_of_interrupted(ended, status);
        checked.peak_mb = peak_mb(usage);
        results_[ended.files.next] = std::move(checked);
        if (ended.files.next + 1 < ended.files.end) {
            interrupted_.push_back({ended.files.next + 1, ended.files.end});
        }
    }

    /// Of all files that the process is done with.
    void take_results(Job& job) {
        for (std::size_t end = job.text.find('\n'); end != std::string::npos;
             end = job.text.find('\n')) {
            const std::size_t size = std::stoull(job.text.substr(1, end));
            if (job.text.size() < end + 1 + size) {
                return;
            }
            job.progress = job.text.substr(end + 1, size);
            if (job.text.front() == result_message) {
                results_[job.files.next++] = checked_file_of(std::exchange(job.progress, {}));
                job.begun = Clock::now();
            }
            job.text.erase(0, end + 1 + size);
        }
    }

    /// Of a file that a process was at when it ended.
    [[nodiscard]] CheckedFile result_of_interrupted(const Job& job, int status) const {
        CheckedFile checked;
        checked.file = files_[job.files.next];
        const bool read = !job.progress.empty();
        if (read) {
            checked = checked_file_of(job.progress);
        }
        const bool convicted = checked.verdict == checker::Verdict::invalid;
        const double seconds = std::chrono::duration<double>(Clock::now() - job.begun).count();
        if (!job.out_of_time && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) {
            checked.reason =
                std::string("the system killed the checker, most likely because memory ran out") +
                (convicted ? "; a violation had been found, but not explained" : "");
            return checked;
        }
        if (!job.out_of_time) {
            checked.error =
                fmt::format("{}: the checker crashed {}; this is a bug in Squall",
                            checked.file,
                            WIFSIGNALED(status) ? fmt::format("by signal {}", WTERMSIG(status))
                                                : std::string("early"));
            return checked;
        }
        checked.check_ms = seconds * 1000 - checked.read_ms;
        const std::string reached =
            fmt::format("the time limit (--time) was reached after {:.1f} s", seconds);
        if (convicted) {
            checked.reason = "a violation was found, but " + reached + ", before it was explained";
        } else if (read) {
            checked.reason =
                fmt::format("{}; {} operations on {} keys were read, but not all were checked",
                            reached,
                            checked.operations,
                            checked.keys);
        } else {
            checked.reason = reached + ", while the file was being read";
        }
        return checked;
    }

    const std::vector<std::string>& files_;
    const CheckFileOptions& options_;
    const CheckJobs& jobs_;
    const std::function<void(const CheckedFile&)>& done_;
    std::vector<std::optional<CheckedFile>> results_;
    std::vector<Job> running_;
    std::vector<Batch> interrupted_;
    std::size_t begun_ = 0;
    std::size_t handed_out_ = 0;
};

}  // namespace

void check_files(const std::vector<std::string>& files,
                 const CheckFileOptions& options,
                 const CheckJobs& jobs,
                 const std::function<void(const CheckedFile&)>& done) {
    Jobs(files, options, jobs, done).run();
}

}  // namespace squall::harness::check
