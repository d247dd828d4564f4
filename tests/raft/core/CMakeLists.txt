squall_test(raft_unit_tests SOURCES
            disk_model.cpp
            host.cpp
            log_test.cpp
            election_test.cpp
            replication_test.cpp
            commit_test.cpp
            read_index_test.cpp
            snapshot_test.cpp
            persistence_test.cpp
            membership_test.cpp
            settings_test.cpp
            lease_test.cpp
            identity_test.cpp
            bulk_test.cpp
            DEPS squall_raft)
squall_test(property_tests SOURCES
            disk_model.cpp
            host.cpp
            oracle.cpp
            cluster.cpp
            message_test.cpp
            foreign_input_test.cpp
            log_model_test.cpp
            cluster_property_test.cpp
            DEPS squall_raft squall_raft_server fmt::fmt)

# Not a test: bin/core_bench prints how fast the core is.
add_executable(core_bench ${PROJECT_SOURCE_DIR}/tests/bench/core_bench.cpp)
add_dependencies(benchmarks core_bench)
target_link_libraries(core_bench PRIVATE squall_raft)
set_target_properties(core_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
