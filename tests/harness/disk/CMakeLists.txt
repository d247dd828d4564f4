squall_test(
  property_tests
  SOURCES faulty_device_test.cpp journal_test.cpp unsynced_file_test.cpp volume_test.cpp
  DEPS squall_harness_volume squall_harness_os)

squall_test(
  harness_process_tests
  SOURCES node_disk_test.cpp system_calls_test.cpp
  DEPS squall_harness_process)
add_dependencies(harness_process_tests squall_node_support)

foreach(case IN ITEMS Power HeldSync Errors Names Databases Fallback Usage Corruption Etcd Users Leftovers Mutants
                      Capabilities CrashPoints)
  add_test(NAME disk_faults.${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/disk_faults_test.py
                                            $<TARGET_FILE:squall> ${case})
  set_tests_properties(disk_faults.${case} PROPERTIES LABELS process TIMEOUT 400 COST 20 SKIP_RETURN_CODE 77)
endforeach()
set_tests_properties(disk_faults.Etcd PROPERTIES PROCESSORS 2)

# Not a test: scripts/measure disks runs it.
add_executable(on_mounted_disk ${PROJECT_SOURCE_DIR}/tests/bench/on_mounted_disk.cpp)
target_link_libraries(on_mounted_disk PRIVATE squall_options squall_harness_process)
set_target_properties(on_mounted_disk PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
add_dependencies(on_mounted_disk squall_node_support)
add_dependencies(benchmarks on_mounted_disk)

# Not a test: scripts/measure ext4 runs it.
add_executable(crash_state ${PROJECT_SOURCE_DIR}/tests/bench/crash_state.cpp)
target_link_libraries(crash_state PRIVATE squall_options squall_harness_volume squall_harness_os)
set_target_properties(crash_state PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
add_dependencies(benchmarks crash_state)
