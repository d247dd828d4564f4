squall_library(
  squall_harness_disk WARM UNIT faults
  SOURCES faulty_device.cpp survival.cpp unsynced_file.cpp unsynced_names.cpp
  DEPS squall_nemesis squall_history)
