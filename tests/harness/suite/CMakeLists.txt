squall_test(
  test_suite
  LABEL unit
  SOURCES cell_course_test.cpp
          outputs_test.cpp
          process_shrink_test.cpp
          retention_test.cpp
          runs_page_test.cpp
          schedule_test.cpp
          shard_test.cpp
          suite_file_test.cpp
          summary_test.cpp
  DEPS squall_harness_suite nlohmann_json::nlohmann_json)
target_compile_definitions(test_suite PRIVATE ${jenkins_schema})

squall_test(
  test_suite_command
  LABEL process
  SOURCES suite_command_test.cpp
  DEPS squall_harness_suite nlohmann_json::nlohmann_json)
add_dependencies(test_suite_command squall raft-node)
target_compile_definitions(test_suite_command PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>")

squall_test(
  test_killed_suite
  LABEL process
  SOURCES killed_suite_test.cpp ../cli/leftovers.cpp
  DEPS squall_harness_store)
add_dependencies(test_killed_suite squall raft-node)
target_compile_definitions(test_killed_suite PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>")

squall_test_properties(test_suite_command . COST 5)
squall_test_properties(test_suite_command ShrinksAFailureOnProcesses PROCESSORS 2 COST 50)
squall_test_properties(test_killed_suite LosesNoCell PROCESSORS 3 COST 50)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(suite smoke pr nightly)
  add_test(NAME suites.${suite}
           COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/shipped_suites_test.py $<TARGET_FILE:squall>
                   ${PROJECT_SOURCE_DIR}/scripts/suites/${suite}.toml)
  set_tests_properties(suites.${suite} PROPERTIES LABELS sim TIMEOUT 600 COST 30)
endforeach()
