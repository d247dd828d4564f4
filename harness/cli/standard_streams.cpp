#include "harness/cli/standard_streams.hpp"

#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/support/remark.hpp"

namespace squall::harness::cli {
namespace {

/// A handler, unlike SIG_IGN, is not passed on to programs that are started.
void do_nothing(int /*number*/) {}

}  // namespace

void prepare_standard_streams() {
    for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        if (::fcntl(descriptor, F_GETFD) < 0) {
            // The lowest free number is this one: those below it are open by now.
            static_cast<void>(
                ::open("/dev/null", descriptor == STDIN_FILENO ? O_RDONLY : O_WRONLY));
        }
    }

    struct sigaction action {};

    action.sa_handler = do_nothing;
    action.sa_flags = SA_RESTART;
    ::sigaction(SIGPIPE, &action, nullptr);
}

bool output_has_reader() {
    struct stat about {};

    return ::fstat(STDOUT_FILENO, &about) == 0 &&
           (S_ISFIFO(about.st_mode) || S_ISSOCK(about.st_mode));
}

bool errors_are_taken() {
    pollfd poller{STDERR_FILENO, POLLOUT, 0};
    return ::poll(&poller, 1, 0) > 0;
}

void finish_standard_output() {
    const bool whole = std::fflush(stdout) == 0 && std::ferror(stdout) == 0;
    if (!whole && !output_has_reader()) {
        remark("squall: the output could not be written completely; is the disk full?\n");
    }
}

}  // namespace squall::harness::cli
