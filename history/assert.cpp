#include "history/assert.hpp"

#include <cstdio>
#include <cstdlib>

namespace squall::history {

void assertion_failed(const char* file, int line, const char* condition) {
    std::fprintf(stderr,
                 "squall: void: %s%s:%d: `%s` is false; this is a bug in Squall\n",
                 assertion_prefix,
                 file,
                 line,
                 condition);
    std::fflush(stderr);
    std::fflush(stdout);
    // Other threads still use static objects, so no destructor may run.
    std::_Exit(assertion_exit_code);
}

}  // namespace squall::history
