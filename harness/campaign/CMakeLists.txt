squall_library(
  squall_harness_campaign COLD
  SOURCES attempts_log.cpp
          failed_run.cpp
          shrink_processes.cpp
          shrink_record.cpp
          shrink_run.cpp
          shrink_summary.cpp
          shrink_work.cpp
          side_by_side.cpp
  DEPS squall_harness_experiment squall_harness_shrink
  THIRD_PARTY fmt::fmt)
