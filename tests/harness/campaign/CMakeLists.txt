squall_test(
  campaign_unit_tests
  SOURCES admission_test.cpp bisect_test.cpp compare_test.cpp groups_test.cpp shrink_test.cpp sweep_test.cpp
          trial_verdict_test.cpp
  DEPS squall_harness_compare_work fmt::fmt)

add_test(NAME keep_going COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/keep_going_test.py
                                 $<TARGET_FILE:squall>)
set_tests_properties(keep_going PROPERTIES LABELS sim TIMEOUT 900 COST 10)
