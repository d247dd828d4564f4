squall_test(
  campaign_unit_tests
  SOURCES admission_test.cpp bisect_test.cpp compare_test.cpp shrink_test.cpp sweep_test.cpp trial_verdict_test.cpp
  DEPS squall_harness_compare_work fmt::fmt)
