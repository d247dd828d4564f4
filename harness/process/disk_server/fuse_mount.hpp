// One FUSE mount and its connection to the kernel.
#pragma once

#include <string>

#define FUSE_USE_VERSION 35
#include <fuse3/fuse_lowlevel.h>

namespace squall::harness::process::disk_server {

/// Moves this process into a mount namespace of its own, and first into a user namespace if it
/// lacks the right. Throws std::system_error.
void enter_private_mounts();

class FuseMount {
  public:
    /// libfuse calls fusermount3 if this process may not mount. Throws std::runtime_error after
    /// libfuse has printed the reason.
    FuseMount(const std::string& directory,
              const fuse_lowlevel_ops& operations,
              void* context,
              bool allow_other);

    /// Unmounts. Processes that still have files open get errors.
    ~FuseMount();
    FuseMount(const FuseMount&) = delete;
    FuseMount& operator=(const FuseMount&) = delete;

    /// Readable when a request is waiting.
    [[nodiscard]] int fd() const { return fuse_session_fd(session_); }

    /// Serves one request, if there is one. Throws std::runtime_error when the connection is lost.
    void serve();

  private:
    fuse_session* session_ = nullptr;
    fuse_buf buffer_{};
};

}  // namespace squall::harness::process::disk_server
