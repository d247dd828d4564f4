squall_test(
  property_tests
  SOURCES ddmin_test.cpp edits_test.cpp passes_test.cpp race_test.cpp search_test.cpp session_test.cpp
  DEPS squall_harness_shrink fmt::fmt)

squall_test(
  simulator_tests
  SOURCES simulated_test.cpp
  DEPS squall_harness_shrink squall_harness_sim)

add_executable(shrink_bench ${PROJECT_SOURCE_DIR}/tests/bench/shrink_bench.cpp)
add_dependencies(benchmarks shrink_bench)
target_link_libraries(shrink_bench PRIVATE squall_harness_shrink squall_harness_sim fmt::fmt)
set_target_properties(shrink_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
