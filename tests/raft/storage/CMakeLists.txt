squall_test(raft_unit_tests SOURCES crash_test.cpp disk_id_test.cpp disk_test.cpp every_call_test.cpp storage_test.cpp
            DEPS squall_raft_storage)

add_executable(fsync_bench ${PROJECT_SOURCE_DIR}/tests/bench/fsync_bench.cpp)
add_dependencies(benchmarks fsync_bench)
target_link_libraries(fsync_bench PRIVATE squall_raft_storage Threads::Threads)
set_target_properties(fsync_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
