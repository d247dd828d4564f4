squall_test(raft_unit_tests SOURCES messages_test.cpp
            DEPS squall_raft_maelstrom fmt::fmt nlohmann_json::nlohmann_json)
