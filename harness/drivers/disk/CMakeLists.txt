squall_library(
  squall_harness_disk WARM UNIT faults
  SOURCES byte_ranges.cpp faulty_device.cpp journal.cpp survival.cpp unsynced_file.cpp unsynced_names.cpp
  DEPS squall_nemesis squall_history)
