#include "harness/jobs/experiment/live_line.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include "harness/support/remark.hpp"
#include "history/utf8.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::experiment {
namespace {

/// Letters that a line of the terminal takes without wrapping.
std::size_t line_width() {
    constexpr std::size_t usual = 80;
    winsize size{};
    const bool known = ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 1;
    return (known ? size.ws_col : usual) - 1;
}

}  // namespace

bool on_terminal() {
    return ::isatty(STDERR_FILENO) == 1;
}

void show_in_place(const std::string& text) {
    write_remark("\r\x1b[K" + fitted(history::visible_line(text), line_width()));
}

void clear_in_place() {
    write_remark("\r\x1b[K");
}

std::string fitted(std::string text, std::size_t width) {
    for (std::size_t gap = 0;
         text.size() > width && (gap = text.find("  ", gap)) != std::string::npos;) {
        text.erase(gap, 1);
    }
    constexpr std::size_t dots = 3;
    // No character is wider than its bytes are many.
    return text.size() <= width ? text
           : width > dots       ? history::utf8::shortened(text, width - dots, "...")
                                : history::utf8::shortened(text, width, "");
}

}  // namespace squall::harness::experiment
