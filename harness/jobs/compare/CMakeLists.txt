# What the simulator of a build says, and how it is read: all that squall-runner needs.
squall_library(squall_harness_recorded WARM UNIT runs SOURCES
  recorded_run.cpp
  trace_bytes.cpp
  DEPS squall_harness squall_checker squall_history
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)

squall_library(squall_harness_compare COLD UNIT commands SOURCES
  bisection.cpp
  capabilities.cpp
  change_sites.cpp
  changes.cpp
  code_lines.cpp
  comparison_json.cpp
  comparison_junit.cpp
  comparison_markdown.cpp
  comparison_text.cpp
  comparison_words.cpp
  coverage.cpp
  coverage_words.cpp
  decider.cpp
  go_counters.cpp
  graft.cpp
  group_tally.cpp
  line_profile.cpp
  line_sites.cpp
  metrics.cpp
  ninja_build.cpp
  pair_outcome.cpp
  pair_plans.cpp
  paired_difference.cpp
  patch_text.cpp
  probes.cpp
  real_programs.cpp
  sequential_test.cpp
  setbacks.cpp
  source_outline.cpp
  DEPS squall_harness_recorded squall_harness_report squall_harness_search squall_nemesis
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json Boost::headers)

squall_program(squall-runner SOURCES runner/main.cpp
               DEPS squall_harness_recorded squall_harness_sim fmt::fmt nlohmann_json::nlohmann_json)
