squall_test(
  command_sim_tests
  SOURCES assertions_test.cpp
          bad_files_test.cpp bad_flags_test.cpp command_test.cpp compare_faults_test.cpp election_time_test.cpp explore_test.cpp fingerprint_test.cpp help_test.cpp
          histories_test.cpp live_line_test.cpp
          node_log_test.cpp plan_in_page_test.cpp progress_line_test.cpp recorded_shapes_test.cpp
          seed_tally_test.cpp shrink_test.cpp stored_formats_test.cpp traces_test.cpp transactions_test.cpp zoo_test.cpp
  DEPS squall_harness_cli fmt::fmt nlohmann_json::nlohmann_json)
add_dependencies(command_sim_tests squall)
target_compile_definitions(command_sim_tests PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>"
                                            EMIT_TRACES="${PROJECT_SOURCE_DIR}/tests/traces/emit.py"
                                            STORED_FORMATS="${PROJECT_SOURCE_DIR}/tests/formats")

squall_test(
  command_process_tests
  SOURCES bad_nodes_test.cpp
          interrupted_test.cpp
          killed_test.cpp
          leftovers.cpp
          storm.cpp
          storm_test.cpp
  DEPS squall_harness_cli)
add_dependencies(command_process_tests squall raft-node)
target_compile_definitions(command_process_tests PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>"
                                              RAFT_NODE="$<TARGET_FILE:raft-node>")

squall_test(
  command_process_tests
  SOURCES bisect_test.cpp maelstrom_test.cpp messages_test.cpp own_program_test.cpp
  DEPS squall_harness_cli)
add_dependencies(command_process_tests squall raft-node)
target_compile_definitions(
  command_process_tests
  PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>" RAFT_NODE="$<TARGET_FILE:raft-node>"
          EXAMPLES="${PROJECT_SOURCE_DIR}/scripts/examples" LAZY_STORE="${CMAKE_CURRENT_SOURCE_DIR}/lazy_store.py"
          LONE_NODE="${CMAKE_CURRENT_SOURCE_DIR}/lone_node.py")

squall_test(
  command_process_tests
  SOURCES audit_test.cpp environment_test.cpp service_test.cpp
  DEPS squall_harness_cli)
add_dependencies(command_process_tests squall)
target_compile_definitions(
  command_process_tests PRIVATE SQUALL_PROGRAM="$<TARGET_FILE:squall>" HTTP_STORE="${CMAKE_CURRENT_SOURCE_DIR}/http_store.py"
                            RAFT_SERVICE="${CMAKE_CURRENT_SOURCE_DIR}/raft_service"
                            LOCK_STORE="${CMAKE_CURRENT_SOURCE_DIR}/lock_store.py"
                            JOINING_STORE="${CMAKE_CURRENT_SOURCE_DIR}/joining_store.py"
                            REDIS_STORE="${CMAKE_CURRENT_SOURCE_DIR}/redis_store.py"
                            STORE_CLIENT="${CMAKE_CURRENT_SOURCE_DIR}/store_client.py"
                            ETCD_FOLDER="${PROJECT_SOURCE_DIR}/build/peers/etcd-server/usr/bin"
                            CONSUL_FOLDER="${PROJECT_SOURCE_DIR}/build/peers/consul/bin")

add_test(NAME idle_service COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/idle_test.py
                                   $<TARGET_FILE:squall>)
set_tests_properties(idle_service PROPERTIES LABELS process TIMEOUT 600 SKIP_RETURN_CODE 77)

add_test(NAME check_assumptions COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/assumptions_test.py
                                        $<TARGET_FILE:squall>)
set_tests_properties(check_assumptions PROPERTIES LABELS sim TIMEOUT 400)

foreach(test IN ITEMS imports etcd_report)
  add_test(NAME check_${test} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${test}_test.py
                                      $<TARGET_FILE:squall>)
  set_tests_properties(check_${test} PROPERTIES LABELS sim TIMEOUT 600)
endforeach()

# Recorded histories are not part of the repository: skipped where they are not beside it.
add_test(NAME recorded_histories
         COMMAND ${PROJECT_SOURCE_DIR}/scripts/check_histories --squall $<TARGET_FILE:squall> --jobs 2 --time 600)
set_tests_properties(recorded_histories PROPERTIES LABELS sim TIMEOUT 1800 SKIP_RETURN_CODE 77)

squall_test_properties(command_process_tests "Storm|BadNodes|Interrupted|Killed" COST 6)
squall_test_properties(command_process_tests LeavesNothingAtAnyMoment COST 20)
squall_test_properties(command_process_tests "CorrectClusterSurvives|FullDiskIsVoid|FloodOfOutput" PROCESSORS 2 COST 15)
# It starts two busy loops per core.
squall_test_properties(command_process_tests BesideCpuHogs RUN_SERIAL TRUE COST 1000)
squall_test_properties(command_process_tests "^(OwnProgram|MaelstromRun|Bisect)[.]" COST 10)
squall_test_properties(command_process_tests ShrunkByRepetition PROCESSORS 2 COST 40)
squall_test_properties(command_process_tests "^(Service|AuditedService|Environment)[.]" COST 10)
squall_test_properties(command_process_tests "^Service[.].*(Etcd|Consul|Transactions)" PROCESSORS 2 COST 30)

foreach(case IN ITEMS RaftNode MaelstromProgram Service Host)
  add_test(NAME kinds.${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/kinds_test.py
                                      $<TARGET_FILE:squall> ${case})
  set_tests_properties(kinds.${case} PROPERTIES LABELS "process;sample" TIMEOUT 400 COST 10)
endforeach()
