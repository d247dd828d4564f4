squall_test(
  campaign_unit_tests
  SOURCES state_machine_test.cpp
  DEPS squall::testing)
