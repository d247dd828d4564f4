squall_library(squall_raft_replica SOURCES
  applied_state.cpp
  applying.cpp
  command.cpp
  held_reads.cpp
  proposals.cpp
  reads.cpp
  replica.cpp
  resumption.cpp
  sessions.cpp
  state_comparison.cpp
  streaming_state_machine.cpp
  waiting.cpp
  DEPS squall_raft squall_raft_checksum
  INSTALL raft INTERNAL replica_impl.hpp resumption.hpp snapshot_buffers.hpp state_comparison.hpp)
