squall_library(squall_raft_api SOURCES
  admission.cpp
  batch.cpp
  call_lane.cpp
  call_transport.cpp
  calls.cpp
  broadcaster.cpp
  command_log.cpp
  commands.cpp
  deliveries.cpp
  election.cpp
  elector.cpp
  exclusive_use.cpp
  kept_messages.cpp
  line_server.cpp
  log_store.cpp
  maelstrom.cpp
  maelstrom_members.cpp
  maelstrom_output.cpp
  mailbox.cpp
  member.cpp
  memory_network.cpp
  node.cpp
  node_checks.cpp
  raft.cpp
  submissions.cpp
  tcp_transport.cpp
  DEPS squall_raft_replica squall_raft_maelstrom squall_raft_net squall_raft_runtime squall_raft_storage
       Threads::Threads
  THIRD_PARTY Boost::headers fmt::fmt nlohmann_json::nlohmann_json
  INSTALL raft)

if(SQUALL_HARNESS)
  add_subdirectory(examples)
endif()
