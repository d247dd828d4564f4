squall_test(raft_net_test LABEL unit
            SOURCES address_test.cpp hello_test.cpp limits_test.cpp names_test.cpp throttled_log_test.cpp
            DEPS squall_raft_net Boost::headers)

find_package(OpenSSL 1.1.1)
if(OpenSSL_FOUND)
  add_library(squall_test_certificates STATIC certificates.cpp)
  target_link_libraries(squall_test_certificates PUBLIC squall_raft_net PRIVATE OpenSSL::SSL)
  target_sources(raft_net_test PRIVATE tls_test.cpp)
  target_link_libraries(raft_net_test PRIVATE squall_test_certificates)
endif()
