# Only TLS needs OpenSSL.
find_package(OpenSSL 1.1.1)
set(tls_library)
if(OpenSSL_FOUND)
  set(tls_library OpenSSL::SSL)
endif()

squall_library(squall_raft_net SOURCES
  address.cpp
  ask.cpp
  bind.cpp
  connection.cpp
  dialler.cpp
  guest_list.cpp
  hello.cpp
  listener.cpp
  peer_link.cpp
  peer_network.cpp
  resolver.cpp
  tls.cpp
  DEPS squall_raft squall_raft_checksum Threads::Threads
  THIRD_PARTY Boost::headers fmt::fmt ${tls_library}
  INSTALL raft INTERNAL address.hpp ask.hpp bind.hpp connection.hpp dialler.hpp guest_list.hpp hello.hpp listener.hpp
                        peer_link.hpp peer_network.hpp resolver.hpp stall_watch.hpp throttled_log.hpp tls.hpp
                        traffic.hpp)

if(OpenSSL_FOUND)
  squall_compiled_target(target squall_raft_net)
  set_source_files_properties(tls.cpp TARGET_DIRECTORY ${target} PROPERTIES COMPILE_DEFINITIONS SQUALL_HAS_TLS)
endif()
