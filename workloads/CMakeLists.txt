squall_library(
  squall_workloads WARM UNIT faults
  SOURCES election.cpp
          growing.cpp
          key_value.cpp
          lock.cpp
          queue.cpp
          register.cpp
          registry.cpp
          transaction.cpp
          unique_ids.cpp
          watch.cpp
  DEPS squall_history
  THIRD_PARTY fmt::fmt)
