squall_library(
  squall_harness_emulated COLD UNIT experiments
  SOURCES client_links.cpp helper.cpp launch.cpp logging_cluster.cpp
          maelstrom_cluster.cpp networked_cluster.cpp node_access.cpp node_cluster.cpp
          peer_streams.cpp service_cluster.cpp
          virtual_runtime.cpp
  DEPS squall_harness_lockstep squall_harness_process
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json Boost::headers)
