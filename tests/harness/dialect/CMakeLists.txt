squall_test(
  run_unit_tests
  SOURCES conventions_test.cpp mapping_test.cpp observer_test.cpp offsets_test.cpp quote_test.cpp
          recognition_test.cpp
  DEPS squall_harness_dialect)
