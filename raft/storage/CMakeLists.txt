# Checksum and frames stand in raft/ because the log, peers and clients use them.
squall_library(squall_raft_checksum SOURCES ../crc32c.cpp ../frame.cpp THIRD_PARTY Boost::headers INSTALL raft)

squall_library(squall_raft_storage SOURCES
  disk_id.cpp
  log_head.cpp
  memory_disk.cpp
  memory_inode.cpp
  posix_disk.cpp
  recovery.cpp
  segment.cpp
  snapshot_file.cpp
  storage.cpp
  streamed_file.cpp
  system_calls.cpp
  DEPS squall_raft squall_raft_checksum
  THIRD_PARTY fmt::fmt
  INSTALL raft INTERNAL log_head.hpp streamed_file.hpp)
