#include "harness/jobs/experiment/called_as.hpp"

#include <cstdlib>
#include <fstream>

namespace squall::harness::experiment {
namespace {

constexpr const char* variable = "SQUALL_CALLED_AS";

}  // namespace

std::string called_as() {
    if (const char* told = std::getenv(variable); told != nullptr && *told != '\0') {
        return told;
    }
    std::string program;
    std::ifstream arguments("/proc/self/cmdline", std::ios::binary);
    std::getline(arguments, program, '\0');
    return program.empty() ? "squall" : program;
}

std::map<std::string, std::string> called_the_same() {
    return {{variable, called_as()}};
}

}  // namespace squall::harness::experiment
