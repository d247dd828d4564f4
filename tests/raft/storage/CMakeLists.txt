squall_test(raft_storage_tests LABEL unit SOURCES crash_test.cpp disk_id_test.cpp disk_test.cpp every_call_test.cpp storage_test.cpp
            DEPS squall_raft_storage)
