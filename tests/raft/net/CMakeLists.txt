squall_test(api_unit_tests
            SOURCES address_test.cpp bind_test.cpp hello_test.cpp limits_test.cpp names_test.cpp throttled_log_test.cpp
            DEPS squall_raft_net Boost::headers)

find_package(OpenSSL 1.1.1)
if(OpenSSL_FOUND)
  add_library(squall_test_certificates STATIC certificates.cpp)
  target_link_libraries(squall_test_certificates PUBLIC squall_raft_net PRIVATE OpenSSL::SSL)
  target_sources(api_unit_tests PRIVATE tls_test.cpp)
  target_link_libraries(api_unit_tests PRIVATE squall_test_certificates)
endif()
