# The text files are found when the program runs: a new one needs a build to become a test of its
# own.
add_library(raft_scenarios OBJECT
            ../core/disk_model.cpp
            ../core/host.cpp
            script.cpp
            world.cpp
            describe.cpp
            player.cpp
            inputs.cpp
            questions.cpp
            scenario.cpp)
target_link_libraries(raft_scenarios PUBLIC squall_test_options squall_raft squall_raft_server fmt::fmt)

squall_test(test_raft_scenarios LABEL unit SOURCES
            script_test.cpp
            scenario_test.cpp
            DEPS raft_scenarios)
target_compile_definitions(
  test_raft_scenarios PRIVATE SQUALL_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}")

squall_test(test_raft_scenarios_etcd LABEL unit SOURCES
            etcd/skeleton.cpp
            etcd/differences.cpp
            etcd/driver.cpp
            etcd/driver_events.cpp
            etcd/driver_commands.cpp
            etcd/comparison.cpp
            etcd/etcd_test.cpp
            DEPS raft_scenarios)
target_compile_definitions(
  test_raft_scenarios_etcd
  PRIVATE SQUALL_ETCD_TABLE="${CMAKE_CURRENT_SOURCE_DIR}/etcd/applicability.txt")
