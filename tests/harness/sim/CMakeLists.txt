squall_test(simulator_tests SOURCES
  answers_test.cpp
  crash_points_test.cpp
  event_queue_test.cpp
  extra_checks_test.cpp
  invariants_test.cpp
  many_seeds_test.cpp
  members_test.cpp
  narrow_links_test.cpp
  operator_test.cpp
  promise_audit_test.cpp
  rule_audit_test.cpp
  simulate_test.cpp
  step_rules_test.cpp
  trace_files_test.cpp
  virtual_disk_test.cpp
  virtual_network_test.cpp
  workloads_test.cpp
  DEPS squall_harness_sim squall_harness_search)

add_executable(sim_bench ${PROJECT_SOURCE_DIR}/tests/bench/sim_bench.cpp)
add_dependencies(benchmarks sim_bench)
target_link_libraries(sim_bench PRIVATE squall_harness_sim)
set_target_properties(sim_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

if(TARGET squall_block_cache)
  squall_test(allocator_tests SOURCES block_cache_test.cpp DEPS squall_block_cache)
endif()

# The sample of scripts/test: every fault and workload on the correct Raft, and injected bugs that must be detected.
squall_test_properties(simulator_tests "^(Simulate|InlineInvariants|WorkloadHistories)[.]|/(Zoo|WorkloadSample)[.]" LABELS sample)
