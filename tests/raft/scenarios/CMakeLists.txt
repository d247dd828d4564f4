# The text files are found when the program runs: a new one needs a build to become a test of its
# own.
squall_test(raft_unit_tests SOURCES
            ../core/disk_model.cpp
            ../core/host.cpp
            script.cpp
            world.cpp
            describe.cpp
            player.cpp
            inputs.cpp
            questions.cpp
            scenario.cpp
            script_test.cpp
            scenario_test.cpp
            DEPS squall_raft_server)
target_compile_definitions(
  raft_unit_tests PRIVATE SQUALL_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}")

squall_test(raft_unit_tests SOURCES
            etcd/skeleton.cpp
            etcd/differences.cpp
            etcd/driver.cpp
            etcd/driver_events.cpp
            etcd/driver_commands.cpp
            etcd/comparison.cpp
            etcd/etcd_test.cpp
            DEPS squall_raft_server)
target_compile_definitions(
  raft_unit_tests
  PRIVATE SQUALL_ETCD_TABLE="${CMAKE_CURRENT_SOURCE_DIR}/etcd/applicability.txt")
