add_subdirectory(web)

squall_library(
  squall_harness_report WARM UNIT runs
  SOURCES basis_rows.cpp
          cluster_past.cpp
          cycle_ring.cpp
          escape.cpp
          fault_coverage.cpp
          happenings_faults.cpp
          happenings_operations.cpp
          happenings_trace.cpp
          html.cpp
          junit.cpp
          junit_suite.cpp
          markdown.cpp
          markdown_text.cpp
          message_sequence.cpp
          own_words.cpp
          page_cycle.cpp
          page_data.cpp
          page_frame.cpp
          page_moments.cpp
          page_nodes.cpp
          page_operations.cpp
          page_orders.cpp
          page_plan.cpp
          page_series.cpp
          page_story.cpp
          reproduction.cpp
          results_json.cpp
          sequence_bands.cpp
          sequence_messages.cpp
          sequence_rows.cpp
          sequence_svg.cpp
          story.cpp
          story_messages.cpp
          terminal.cpp
          trace_teller.cpp
          trace_teller_log.cpp
          transaction_words.cpp
          words.cpp
          worth.cpp
  DEPS squall_harness squall_report_web
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)

# Reports quote the published detection rates. Each macro lists, for every measured bug, the runs until it was detected;
# 0 is a miss. `column` counts from 0.
function(squall_define_detection_runs macro table column)
  set(file ${PROJECT_SOURCE_DIR}/docs/data/${table}.csv)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(STRINGS ${file} rows ENCODING UTF-8)
  list(FILTER rows EXCLUDE REGEX "^(bug|canary),")
  set(runs)
  foreach(row IN LISTS rows)
    string(REPLACE "," ";" fields "${row}")
    list(GET fields ${column} field)
    if(NOT field MATCHES "^[0-9]+$")
      set(field 0)
    endif()
    string(APPEND runs "${field},")
  endforeach()
  squall_compiled_target(target squall_harness_report)
  target_compile_definitions(${target} PRIVATE "${macro}=${runs}")
endfunction()

squall_define_detection_runs(SQUALL_RUNS_SIM zoo-default 2)
squall_define_detection_runs(SQUALL_RUNS_SIM_SWARM zoo-simulated 2)
squall_define_detection_runs(SQUALL_RUNS_REAL zoo-run 2)
