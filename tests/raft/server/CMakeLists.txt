squall_test(raft_unit_tests SOURCES codec_test.cpp objects_test.cpp state_machine_test.cpp
            transaction_test.cpp
            DEPS squall_raft_server)

squall_test(raft_unit_tests SOURCES server_test.cpp shared_map_test.cpp
            DEPS squall_raft_server squall_raft_storage)
