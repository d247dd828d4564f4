squall_test(
  checker_unit_tests
  SOURCES growing_test.cpp lock_test.cpp new_workload_test.cpp register_test.cpp
  DEPS squall_workloads)
