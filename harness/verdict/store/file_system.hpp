// Where SQLite can work: not on file systems that several machines share, whose locks do not hold
// and whose memory the write-ahead log cannot share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace squall::harness::store {

/// By the type that statfs tells: "NFS"; empty where SQLite can work.
[[nodiscard]] std::string_view shared_file_system(std::int64_t type);

/// Throws Failure when the file lies, or would lie, on such a file system.
void require_local(const std::string& path);

}  // namespace squall::harness::store
