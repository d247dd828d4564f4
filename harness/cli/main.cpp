// squall: see `squall --help`. Exit codes: 0 valid, 1 invalid, 2 unknown, 3 void, 64 usage.
#include "harness/cli/commands.hpp"
#include "harness/cli/standard_streams.hpp"

int main(int argc, char** argv) {
    squall::harness::cli::prepare_standard_streams();
    const int code = squall::harness::cli::run_command_line(argc, argv);
    squall::harness::cli::finish_standard_output();
    return code;
}
