squall_test(test_search LABEL sim SOURCES
  message_faults_test.cpp
  search_test.cpp
  DEPS squall_harness_search squall_harness_sim)
