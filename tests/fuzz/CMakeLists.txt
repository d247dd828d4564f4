# hello.cpp is compiled in by itself, because its library would bring sockets along.
add_library(
  fuzz_targets OBJECT
  client_protocol_target.cpp
  formats_target.cpp
  history_target.cpp
  json_mutate.cpp
  node_message_target.cpp
  peer_frames_target.cpp
  plan_target.cpp
  results_target.cpp
  snapshot_target.cpp
  target.cpp
  trace_target.cpp
  transactions_target.cpp
  wal_script.cpp
  wal_target.cpp
  ${PROJECT_SOURCE_DIR}/raft/net/hello.cpp)
target_link_libraries(
  fuzz_targets
  PUBLIC squall_test_options squall_history squall_history_formats squall_checker squall_checker_transactions squall_harness squall_harness_systems
         squall_harness_report squall_raft_runtime squall_raft_server squall_raft_storage
  PRIVATE fmt::fmt nlohmann_json::nlohmann_json)

squall_test(
  checker_unit_tests
  SOURCES replay_test.cpp
  DEPS fuzz_targets)

# scripts/fuzz builds and runs it.
if(SQUALL_FUZZ)
  add_executable(fuzz libfuzzer.cpp)
  target_link_libraries(fuzz PRIVATE fuzz_targets fmt::fmt)
  target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
  set_target_properties(fuzz PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
endif()
