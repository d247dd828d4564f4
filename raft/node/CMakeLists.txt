squall_library(squall_raft_node_options COLD SOURCES admin_options.cpp options.cpp
  DEPS squall_raft_net squall_raft_server
  THIRD_PARTY Boost::headers CLI11::CLI11 fmt::fmt)

squall_library(squall_raft_node SOURCES
  admin.cpp
  admission.cpp
  client_network.cpp
  descriptors.cpp
  event_log.cpp
  metrics.cpp
  metrics_page.cpp
  node.cpp
  server_host.cpp
  socket_network.cpp
  status.cpp
  stdio_network.cpp
  stdio_start.cpp
  temporary_data.cpp
  DEPS squall_raft_maelstrom squall_raft_net squall_raft_node_options squall_raft_runtime squall_raft_server
       squall_raft_storage Threads::Threads
  THIRD_PARTY Boost::headers fmt::fmt nlohmann_json::nlohmann_json)

squall_program(raft-node SOURCES main.cpp DEPS squall_raft_node
  HOT squall_raft_node squall_raft squall_raft_replica squall_raft_server squall_raft_storage squall_raft_net
      squall_raft_maelstrom squall_raft_runtime)
