squall_library(squall_harness_sim SOURCES
  client_requests.cpp
  fault_ledger.cpp
  log_rules.cpp
  message_log.cpp
  node_crash.cpp
  observed_cluster.cpp
  participation.cpp
  promise_audit.cpp
  read_rules.cpp
  simulate.cpp
  trace_files.cpp
  trace_records.cpp
  virtual_cluster.cpp
  virtual_cluster_clients.cpp
  virtual_cluster_members.cpp
  virtual_cluster_nodes.cpp
  virtual_cluster_processes.cpp
  virtual_disk.cpp
  virtual_network.cpp
  virtual_node.cpp
  virtual_peers.cpp
  virtual_world.cpp
  virtual_world_faults.cpp
  virtual_world_processes.cpp
  vote_rules.cpp
  DEPS squall_harness squall_raft_server squall_raft_storage squall_checker squall_nemesis
  THIRD_PARTY fmt::fmt)
