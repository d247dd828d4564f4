squall_library(squall_raft SOURCES
               types.cpp
               message.cpp
               log.cpp
               quorum.cpp
               quorum_recovery.cpp
               membership.cpp
               core.cpp
               identity.cpp
               lost_data.cpp
               moving.cpp
               timeouts.cpp
               image.cpp
               election.cpp
               replication.cpp
               commit.cpp
               read_index.cpp
               reconfiguration.cpp
               snapshot.cpp
               transfer.cpp
               lease.cpp
               forwarding.cpp
               settings.cpp
               peer_directory.cpp
               persistence.cpp
               invariants.cpp
               INSTALL raft INTERNAL core_impl.hpp peer_directory.hpp trace_line.hpp)

add_subdirectory(storage)
add_subdirectory(replica)
add_subdirectory(runtime)
add_subdirectory(server)
add_subdirectory(maelstrom)
add_subdirectory(net)
add_subdirectory(api)
if(SQUALL_HARNESS)
  add_subdirectory(node)
endif()
