squall_test(
  campaign_unit_tests
  SOURCES admission_test.cpp bisect_test.cpp compare_test.cpp groups_test.cpp shrink_test.cpp sweep_test.cpp
          trial_verdict_test.cpp
  DEPS squall_harness_compare_work fmt::fmt)

add_test(NAME keep_going COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/keep_going_test.py
                                 $<TARGET_FILE:squall>)
set_tests_properties(keep_going PROPERTIES LABELS sim TIMEOUT 900 COST 10)

set(judge _ZN6squall7harness5judgeERKNS0_9RunRecordERKNS0_12JudgeOptionsE)
set(driver _ZN6squall7harness7process13run_processesERKNS0_4PlanERKNS1_14ProcessOptionsE)
add_executable(scripted-squall scripted_runs.cpp ${PROJECT_SOURCE_DIR}/harness/cli/main.cpp)
target_link_libraries(scripted-squall PRIVATE squall_harness_cli)
target_compile_definitions(scripted-squall PRIVATE JUDGE="${judge}" DRIVER="${driver}")
target_link_options(scripted-squall PRIVATE LINKER:--wrap=${judge},--wrap=${driver})
# It looks for raft-node beside itself.
set_target_properties(scripted-squall PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_dependencies(harness_tests scripted-squall)
add_test(NAME campaign.records COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/records_test.py
                                       $<TARGET_FILE:scripted-squall>)
set_tests_properties(campaign.records PROPERTIES LABELS process TIMEOUT 600 COST 30)
