squall_library(
  squall_harness_campaign COLD UNIT experiments
  SOURCES admission.cpp
          attempts_log.cpp
          executor.cpp
          failed_run.cpp
          failure_groups.cpp
          group_outputs.cpp
          shrink.cpp
          shrink_record.cpp
          shrink_run.cpp
          shrink_summary.cpp
          sweep.cpp
  DEPS squall_harness_experiment squall_harness_search squall_harness_shrink
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json Threads::Threads)
