squall_test(
  campaign_unit_tests
  SOURCES cell_course_test.cpp
          outputs_test.cpp
          process_shrink_test.cpp
          retention_test.cpp
          runs_page_test.cpp
          schedule_test.cpp
          shard_test.cpp
          suite_file_test.cpp
          summary_test.cpp
  DEPS squall_harness_experiment squall_harness_suite_work nlohmann_json::nlohmann_json)
target_compile_definitions(campaign_unit_tests PRIVATE ${jenkins_schema})

squall_test(
  harness_process_tests
  SOURCES suite_command_test.cpp
  DEPS squall_harness_suite nlohmann_json::nlohmann_json)
add_dependencies(harness_process_tests squall raft-node)
target_compile_definitions(harness_process_tests PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>")

squall_test(
  harness_process_tests
  SOURCES killed_suite_test.cpp ../cli/leftovers.cpp
  DEPS squall_harness_store)
add_dependencies(harness_process_tests squall raft-node)
target_compile_definitions(harness_process_tests PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>")

squall_test_properties(harness_process_tests ^SuiteCommand COST 5)
squall_test_properties(harness_process_tests "ShrinksAFailureOnProcesses|ShortensRuns" COST 50)
squall_test_properties(harness_process_tests LosesNoCell PROCESSORS 3 COST 50)

add_test(NAME suites.evidence COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/evidence_test.py
                                      $<TARGET_FILE:squall>)
set_tests_properties(suites.evidence PROPERTIES LABELS process TIMEOUT 600 COST 40)

foreach(suite smoke pr nightly)
  add_test(NAME suites.${suite}
           COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/shipped_suites_test.py $<TARGET_FILE:squall>
                   ${PROJECT_SOURCE_DIR}/scripts/suites/${suite}.toml)
  set_tests_properties(suites.${suite} PROPERTIES LABELS sim TIMEOUT 1500 COST 30)
endforeach()
