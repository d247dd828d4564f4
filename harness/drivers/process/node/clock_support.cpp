#include "harness/drivers/process/node/clock_support.hpp"

#include "harness/drivers/process/clock_shim/clock_page.hpp"
#include "harness/drivers/process/node/preload.hpp"

namespace squall::harness::process {

std::optional<std::string> clock_problem(const std::string& program, const std::string& shim) {
    return preload_problem(program, shim, "clock");
}

std::map<std::string, std::string> clock_environment(const std::string& shim,
                                                     const std::string& page) {
    std::map<std::string, std::string> environment{{clock_shim::page_variable, page}};
    preload(environment, shim);
    return environment;
}

std::string default_clock_shim() {
    return own_library("libsquall_clock.so");
}

}  // namespace squall::harness::process
