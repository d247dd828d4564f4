squall_test(raft_unit_tests SOURCES administration_test.cpp bounds_test.cpp held_reads_test.cpp replica_test.cpp
                                    state_comparison_test.cpp waiting_test.cpp
            DEPS squall_raft_replica)
