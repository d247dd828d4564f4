squall_library(
  squall_harness_request COLD UNIT experiments
  SOURCES options.cpp plan_check.cpp planner.cpp request.cpp resolve.cpp searched.cpp
  DEPS squall_harness squall_harness_dialect squall_harness_maelstrom squall_harness_search
    squall_harness_services squall_harness_systems
  THIRD_PARTY fmt::fmt)
