squall_library(squall_raft_api SOURCES
  admission.cpp
  batch.cpp
  call_lane.cpp
  call_transport.cpp
  calls.cpp
  broadcaster.cpp
  command_log.cpp
  commands.cpp
  contacts.cpp
  deliveries.cpp
  election.cpp
  elector.cpp
  exclusive_use.cpp
  incarnation.cpp
  keep_alive.cpp
  kept_messages.cpp
  line_server.cpp
  log_store.cpp
  maelstrom.cpp
  maelstrom_members.cpp
  maelstrom_output.cpp
  mailbox.cpp
  mailbox_link.cpp
  member.cpp
  member_directory.cpp
  member_changes.cpp
  memory_network.cpp
  named_election.cpp
  node.cpp
  node_checks.cpp
  node_replica.cpp
  node_requests.cpp
  raft.cpp
  submissions.cpp
  tcp_cluster.cpp
  tcp_transport.cpp
  DEPS squall_raft_replica squall_raft_maelstrom squall_raft_net squall_raft_runtime squall_raft_storage
       Threads::Threads
  THIRD_PARTY Boost::headers fmt::fmt nlohmann_json::nlohmann_json
  INSTALL raft
  INTERNAL contacts.hpp incarnation.hpp keep_alive.hpp mailbox_link.hpp member_directory.hpp node_replica.hpp
           node_requests.hpp own_disks.hpp)

if(SQUALL_HARNESS)
  add_subdirectory(examples)
endif()
