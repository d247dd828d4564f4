// The file of a streamed snapshot: a header, the data and a checksum, written and read in portions.
// snapshot_file.cpp defines the header.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "raft/snapshot_stream.hpp"
#include "raft/storage/disk.hpp"

namespace squall::raft::storage {

/// A sink for a new file whose temporary name begins with `name`. The file is removed with the sink
/// and its source, unless `publish_streamed` has renamed it. The source may outlive the disk.
[[nodiscard]] std::unique_ptr<SnapshotSink> create_streamed(const std::shared_ptr<Disk>& disk,
                                                            const std::string& name,
                                                            std::string header);

/// Makes `source` durable under `name`: by renaming if `create_streamed` made it on this disk with
/// this header, and by copying otherwise.
void publish_streamed(Disk& disk,
                      const std::string& name,
                      const std::string& header,
                      const SnapshotSource& source);

/// Whether the last four bytes are the checksum of the others.
[[nodiscard]] bool checksum_matches(File& file);

/// The data of an existing file. Requires `checksum_matches` and a complete header.
[[nodiscard]] std::shared_ptr<const SnapshotSource> open_streamed(std::unique_ptr<File> file,
                                                                  std::string header);

}  // namespace squall::raft::storage
