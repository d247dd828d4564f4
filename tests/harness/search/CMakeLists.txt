squall_test(simulator_tests SOURCES
  message_faults_test.cpp
  search_test.cpp
  DEPS squall_harness_search squall_harness_sim)
