#include "harness/jobs/suite/work/session.hpp"

#include <algorithm>
#include <chrono>
#include <exception>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "harness/jobs/suite/work/owner.hpp"
#include "harness/jobs/suite/work/work.hpp"
#include "harness/support/os/timer.hpp"

namespace squall::harness::suite::work {
namespace {

namespace asio = boost::asio;
using Steady = SuiteClock::Steady;

constexpr auto tick = std::chrono::milliseconds(200);
constexpr auto heartbeat_interval = std::chrono::seconds(1);
constexpr Steady::duration pages_interval = std::chrono::seconds(3);
constexpr int pages_part = 50;
/// Pages say when the suite last worked: whoever finds an old one knows that it was killed.
constexpr auto pages_age_max = std::chrono::minutes(1);

class SuiteSession {
  public:
    explicit SuiteSession(const SuiteWork::Input& input)
        : store_(input.store),
          suite_(input.suite),
          options_(input.options),
          timer_(io_),
          work_(io_, input, [this](std::exception_ptr problem) {
              problem_ = std::move(problem);
              end(SessionEnd::finished);
          }) {}

    SessionEnd run() {
        begin_tick();
        io_.run();
        if (problem_) {
            work_.drop();
            std::rethrow_exception(problem_);
        }
        if (end_ == SessionEnd::taken_over) {
            work_.drop();
            return end_;
        }
        if (end_ == SessionEnd::interrupted) {
            work_.give_up();
        }
        static_cast<void>(beat());
        return end_;
    }

    [[nodiscard]] std::int64_t elapsed_ms() const { return work_.clock().elapsed_ms(); }

  private:
    void end(SessionEnd how) {
        end_ = how;
        io_.stop();
    }

    /// What goes wrong in a callback ends the session.
    void begin_tick() {
        timer_.expires_after(tick);
        os::on_expiry(timer_, [this] { guarded([this] { on_tick(); }); });
        guarded([this] { work_.go_on(); });
    }

    template <typename Work>
    void guarded(const Work& work) {
        try {
            work();
        } catch (...) {
            problem_ = std::current_exception();
            io_.stop();
        }
    }

    void on_tick() {
        if (options_.stop_requests != nullptr && *options_.stop_requests > 0) {
            work_.say("interrupted; run the same command again to resume the suite");
            return end(SessionEnd::interrupted);
        }
        if (const auto now = Steady::now(); now - beaten_ >= heartbeat_interval) {
            beaten_ = now;
            if (!beat()) {
                work_.say("another squall process has taken over the suite");
                return end(SessionEnd::taken_over);
            }
        }
        work_.kill_late();
        write_pages();
        work_.show();
        begin_tick();
    }

    void write_pages() {
        const auto begun = Steady::now();
        const bool old = begun >= pages_written_ + pages_age_max;
        if (options_.write_pages && begun >= pages_due_ && (work_.take_news() || old)) {
            options_.write_pages();
            const auto end = pages_written_ = Steady::now();
            pages_due_ = end + std::max(pages_interval, pages_part * (end - begun));
        }
    }

    [[nodiscard]] bool beat() {
        return store_.heartbeat(suite_.id, suite_.owner, work_.clock().elapsed_ms(), unix_ms());
    }

    store::ResultsStore& store_;
    const store::SuiteRow& suite_;
    const SessionOptions& options_;
    asio::io_context io_;
    asio::steady_timer timer_;
    SuiteWork work_;
    Steady::time_point beaten_{};
    Steady::time_point pages_due_{};
    Steady::time_point pages_written_{};
    SessionEnd end_ = SessionEnd::interrupted;
    std::exception_ptr problem_;
};

}  // namespace

SessionResult run_session(store::ResultsStore& store,
                          const store::SuiteRow& suite,
                          const suite::SuiteFile& file,
                          const std::vector<suite::Cell>& cells,
                          const SessionOptions& options) {
    SuiteSession session({store, suite, file, cells, options});
    const SessionEnd end = session.run();
    return {end, session.elapsed_ms()};
}

}  // namespace squall::harness::suite::work
