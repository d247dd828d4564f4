squall_library(
  squall_harness_lockstep UNIT engines
  SOURCES connections.cpp effects.cpp frequent_effects.cpp held_requests.cpp hello.cpp hosted_cluster.cpp
          hosted_cluster_clients.cpp hosted_cluster_faults.cpp hosted_cluster_members.cpp hosted_cluster_peers.cpp
          hosted_cluster_verdict.cpp hosted_files.cpp hosted_node.cpp journaled_files.cpp line_scan.cpp transcript.cpp
  DEPS squall_harness_dialect squall_harness_disk squall_harness_sim squall_harness_maelstrom squall_harness_services
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
