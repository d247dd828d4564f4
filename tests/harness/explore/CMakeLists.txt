squall_test(
  property_tests
  SOURCES image_test.cpp interner_test.cpp report_test.cpp
  DEPS squall_harness_explore fmt::fmt nlohmann_json::nlohmann_json)

squall_test(
  command_sim_tests
  SOURCES bugs_test.cpp deepening_test.cpp reduction_test.cpp search_test.cpp
  DEPS squall_harness_explore)

add_executable(explore_bench ${PROJECT_SOURCE_DIR}/tests/bench/explore_bench.cpp)
add_dependencies(benchmarks explore_bench)
target_link_libraries(explore_bench PRIVATE squall_harness_explore)
set_target_properties(explore_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
