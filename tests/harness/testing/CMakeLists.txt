squall_test(
  test_testing
  LABEL unit
  SOURCES state_machine_test.cpp
  DEPS squall::testing)
