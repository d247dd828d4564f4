squall_test(
  test_compare
  LABEL unit
  SOURCES bisection_test.cpp comparison_test.cpp coverage_test.cpp decider_test.cpp error_rate_test.cpp graft_test.cpp pair_plans_test.cpp patch_text_test.cpp patches_test.cpp
          real_programs_test.cpp sequential_test_test.cpp
  DEPS squall_harness_compare nlohmann_json::nlohmann_json)
target_compile_definitions(test_compare PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}" ${jenkins_schema})

squall_test(
  test_compare_runner
  LABEL sim
  SOURCES runner_test.cpp
  DEPS squall_harness_compare_work)
add_dependencies(test_compare_runner squall-runner)
target_compile_definitions(test_compare_runner PRIVATE SQUALL_RUNNER="$<TARGET_FILE:squall-runner>")

squall_test(
  test_compare_simulated
  LABEL sim
  SOURCES recorded_run_test.cpp
  DEPS squall_harness_compare squall_harness_sim)

squall_test(
  test_compare_command
  LABEL process
  TIMEOUT 600
  SOURCES command_test.cpp
  DEPS squall_options nlohmann_json::nlohmann_json)
add_dependencies(test_compare_command squall raft-node squall-runner)
target_compile_definitions(test_compare_command PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>"
                                                        RAFT_NODE="$<TARGET_FILE:raft-node>"
                                                        SQUALL_RUNNER="$<TARGET_FILE:squall-runner>")

squall_test_properties(test_compare_command ConvictsAProgram COST 50)
