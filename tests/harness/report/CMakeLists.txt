squall_test(
  campaign_unit_tests
  SOURCES fault_coverage_test.cpp html_test.cpp judge_test.cpp junit_test.cpp markdown_test.cpp
          message_sequence_test.cpp page_limits_test.cpp report_test.cpp reproduction_test.cpp story_test.cpp
          rule_findings_test.cpp transactions_test.cpp worth_test.cpp
  DEPS squall_harness squall_harness_experiment squall_harness_report nlohmann_json::nlohmann_json)
target_compile_definitions(campaign_unit_tests PRIVATE GOLDEN_DIRECTORY="${CMAKE_CURRENT_SOURCE_DIR}/golden"
                                               MEASURED_DATA="${PROJECT_SOURCE_DIR}/docs/data" ${jenkins_schema})

# Every page that a person looks at, in a browser; the pictures stay in the build tree.
add_test(NAME report.browser
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/web_test.py $<TARGET_FILE:squall>
                 ${CMAKE_CURRENT_BINARY_DIR}/pictures)
set_tests_properties(report.browser PROPERTIES LABELS browser SKIP_RETURN_CODE 77 TIMEOUT 480)

