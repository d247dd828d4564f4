squall_test(
  checker_unit_tests
  SOURCES active_faults_model_test.cpp active_faults_test.cpp disk_test.cpp episodes_test.cpp fault_classes_test.cpp jitter_test.cpp kill_test.cpp link_fate_test.cpp member_test.cpp new_fault_class_test.cpp
          ramp_test.cpp replacement_test.cpp schedule_test.cpp
          timetable_model_test.cpp topology_test.cpp
  DEPS squall_nemesis)
