# Maelstrom's protocol, as values and decisions. Opens nothing and waits for nothing.
squall_library(
  squall_harness_maelstrom WARM UNIT systems
  SOURCES breach.cpp
          envelope.cpp
          errors.cpp
          exact_json.cpp
          exchange.cpp
          leader_pattern.cpp
          line_splitter.cpp
          members.cpp
          messages.cpp
          remarks.cpp
          service_stores.cpp
          services.cpp
  DEPS squall_harness squall_harness_pattern squall_checker squall_workloads squall_history
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
