// The harness itself could not do its job: cannot spawn, bind, write, parse its own plan. Caught at
// the run boundary (the run is *void*) and in main. Never a verdict about the system under test.
#pragma once

#include <stdexcept>

namespace squall::harness {

class Failure : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

/// This machine lacks something that the plan needs, so no run starts and the verdict is *unknown*.
/// The message names the remedy.
class MissingCapability : public Failure {
  public:
    using Failure::Failure;
};

/// The user's input is wrong; exit code 64. The message names what and the remedy.
class UsageError : public std::runtime_error {
  public:
    using std::runtime_error::runtime_error;
};

}  // namespace squall::harness
