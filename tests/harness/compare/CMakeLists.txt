squall_test(
  campaign_unit_tests
  SOURCES bisection_test.cpp capabilities_test.cpp comparison_test.cpp coverage_test.cpp decider_test.cpp error_rate_test.cpp graft_test.cpp pair_plans_test.cpp patch_text_test.cpp patches_test.cpp
          line_coverage_test.cpp ninja_build_test.cpp real_programs_test.cpp sequential_test_test.cpp
          setbacks_test.cpp
  DEPS squall_harness_compare nlohmann_json::nlohmann_json)
target_compile_definitions(campaign_unit_tests PRIVATE SQUALL_SOURCE_DIR="${PROJECT_SOURCE_DIR}" ${jenkins_schema})

squall_test(
  command_sim_tests
  SOURCES runner_test.cpp
  DEPS squall_harness_compare_work)
add_dependencies(command_sim_tests squall-runner)
target_compile_definitions(command_sim_tests PRIVATE SQUALL_RUNNER="$<TARGET_FILE:squall-runner>")

squall_test(
  simulator_tests
  SOURCES recorded_run_test.cpp
  DEPS squall_harness_compare squall_harness_sim)

squall_test(
  command_process_tests
  SOURCES command_test.cpp
  DEPS squall_options nlohmann_json::nlohmann_json)
add_dependencies(command_process_tests squall raft-node squall-runner)
target_compile_definitions(command_process_tests PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>"
                                                        RAFT_NODE="$<TARGET_FILE:raft-node>"
                                                        SQUALL_RUNNER="$<TARGET_FILE:squall-runner>")

squall_test_properties(command_process_tests ConvictsAProgram COST 50)

add_test(NAME compare.hosts COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/hosts_test.py
                                    $<TARGET_FILE:squall>)
set_tests_properties(compare.hosts PROPERTIES LABELS sim TIMEOUT 900 COST 10)

add_test(NAME compare.reuse COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/reuse_test.py
                                    $<TARGET_FILE:squall>)
set_tests_properties(compare.reuse PROPERTIES LABELS process TIMEOUT 600 COST 30)
