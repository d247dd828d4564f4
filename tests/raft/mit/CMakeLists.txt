squall_test(command_sim_tests SOURCES
            agreement.cpp
            elections.cpp
            fleet.cpp
            lab.cpp
            list_machine.cpp
            measured.cpp
            network.cpp
            persistence.cpp
            kv_general.cpp
            kv_lab.cpp
            kv_scenario.cpp
            labs_test.cpp
            scenario.cpp
            snapshots.cpp
            thresholds_test.cpp
            ../core/disk_model.cpp
            DEPS squall_raft squall_raft_server squall_raft_storage squall_checker fmt::fmt)
