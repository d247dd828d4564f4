// The process of a user's model, which answers each line of JSON with one line of JSON.
#pragma once

#include <string>
#include <sys/types.h>
#include <vector>

#include "harness/support/os/descriptor.hpp"

namespace squall::harness::experiment {

class ModelProcess {
  public:
    /// Starts the command, which inherits stderr and dies with the calling thread. Throws Failure.
    explicit ModelProcess(const std::vector<std::string>& command);
    ~ModelProcess();
    ModelProcess(const ModelProcess&) = delete;
    ModelProcess& operator=(const ModelProcess&) = delete;

    /// Neither line has its newline. Throws Failure if the program exits, takes more than a minute,
    /// or writes more than one line of bounded length.
    [[nodiscard]] std::string exchange(const std::string& request);

    /// Throws Failure with the problem and the beginning of the request.
    [[noreturn]] static void fail(const std::string& problem, const std::string& request);

  private:
    pid_t process_ = -1;
    os::Descriptor socket_;
};

}  // namespace squall::harness::experiment
