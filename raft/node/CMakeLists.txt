# Startup and administration. No read or write of a client passes through these files.
squall_library(squall_raft_node_control COLD SOURCES
  admin.cpp
  admin_options.cpp
  admission.cpp
  event_log.cpp
  metrics.cpp
  metrics_page.cpp
  options.cpp
  recover.cpp
  status.cpp
  temporary_data.cpp
  DEPS squall_raft_net squall_raft_runtime squall_raft_server squall_raft_storage
  THIRD_PARTY Boost::headers CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json)

squall_library(squall_raft_node SOURCES
  client_network.cpp
  descriptors.cpp
  node.cpp
  server_host.cpp
  socket_network.cpp
  stdio_network.cpp
  stdio_start.cpp
  DEPS squall_raft_maelstrom squall_raft_net squall_raft_node_control squall_raft_runtime squall_raft_server
       squall_raft_storage Threads::Threads
  THIRD_PARTY Boost::headers fmt::fmt nlohmann_json::nlohmann_json)

squall_program(raft-node SOURCES main.cpp DEPS squall_raft_node
  HOT squall_raft_node squall_raft squall_raft_replica squall_raft_server squall_raft_storage squall_raft_net
      squall_raft_maelstrom squall_raft_runtime)
