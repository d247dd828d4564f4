add_library(squall_raft_node_test_support STATIC node_process.cpp stdio_cluster.cpp test_client.cpp)
target_link_libraries(squall_raft_node_test_support
                      PUBLIC squall_raft_node fmt::fmt nlohmann_json::nlohmann_json)
target_compile_definitions(squall_raft_node_test_support
                           PRIVATE RAFT_NODE_PROGRAM="$<TARGET_FILE:raft-node>")
add_dependencies(squall_raft_node_test_support raft-node)
squall_optimize(squall_raft_node_test_support COLD)

squall_test(api_unit_tests
            SOURCES limits_test.cpp options_test.cpp queues_test.cpp temporary_data_test.cpp
                    trace_writer_test.cpp
            DEPS squall_raft_node_test_support)
squall_test(command_process_tests
            SOURCES admin_test.cpp cluster_test.cpp corruption_test.cpp hostile.cpp hostile_client_test.cpp hostile_peer_test.cpp
                    members_test.cpp process_test.cpp stdio_test.cpp
            DEPS squall_raft_node_test_support)
if(TARGET squall_test_certificates)
  squall_test(command_process_tests SOURCES access_test.cpp
              DEPS squall_raft_node_test_support squall_test_certificates)
endif()

add_test(NAME raft.waits_are_monotonic COMMAND ${CMAKE_NM} -D $<TARGET_FILE:raft-node>)
set_tests_properties(raft.waits_are_monotonic PROPERTIES LABELS process PASS_REGULAR_EXPRESSION pthread_cond_clockwait)

# It compiles an earlier release, so it runs with the package tests.
squall_test(version_tests SOURCES versions_test.cpp DEPS squall_raft_node_test_support)
# The script returns at once if the program exists. All presets share its folder.
set(released_folder ${PROJECT_SOURCE_DIR}/build/released)
add_custom_target(released_raft_node COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/released_node ${released_folder}
                  COMMENT "Building raft-node of the last release" JOB_POOL "${CMAKE_JOB_POOL_COMPILE}" VERBATIM)
add_dependencies(version_tests released_raft_node)
target_compile_definitions(version_tests PRIVATE RELEASED_NODE="${released_folder}/raft-node")
squall_test_properties(command_process_tests "TenThousand|AMillion|DoesNotRead|LargeValues" PROCESSORS 2 COST 8)

# Not a test: prints figures.
add_executable(raft_node_bench ${PROJECT_SOURCE_DIR}/tests/bench/raft_node_bench.cpp)
add_dependencies(benchmarks raft_node_bench)
target_link_libraries(raft_node_bench PRIVATE squall_raft_node_test_support)
set_target_properties(raft_node_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_executable(raft_node_change_bench ${PROJECT_SOURCE_DIR}/tests/bench/raft_node_change_bench.cpp)
add_dependencies(benchmarks raft_node_change_bench)
target_link_libraries(raft_node_change_bench PRIVATE squall_raft_node_test_support)
set_target_properties(raft_node_change_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
