// Detects a log store or a transport that is given to two running nodes.
#pragma once

#include <string_view>

namespace squall::raft::api {

/// Claims an object for one user within this process. Calls on one instance must not overlap.
class ExclusiveUse {
  public:
    /// Waits if the current user is about to release `object`. Throws std::logic_error, which
    /// names the `kind` of object, if it stays in use.
    ExclusiveUse(const void* object, std::string_view kind);

    ~ExclusiveUse() { release(); }

    ExclusiveUse(const ExclusiveUse&) = delete;
    ExclusiveUse& operator=(const ExclusiveUse&) = delete;

    /// From now on, the next user waits for `release` instead of failing.
    void announce_release();

    /// Idempotent.
    void release();

  private:
    const void* object_;
};

}  // namespace squall::raft::api
