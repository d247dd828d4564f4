squall_test(
  run_unit_tests
  SOURCES breach_test.cpp
          envelope_test.cpp
          exchange_test.cpp
          leader_pattern_test.cpp
          line_splitter_test.cpp
          members_test.cpp
          messages_test.cpp remarks_test.cpp services_test.cpp
  DEPS squall_harness_maelstrom nlohmann_json::nlohmann_json)
