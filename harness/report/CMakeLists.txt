add_subdirectory(web)

squall_library(
  squall_harness_report WARM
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
          results_load.cpp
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
          zoo_record.cpp
  DEPS squall_harness squall_report_web
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
