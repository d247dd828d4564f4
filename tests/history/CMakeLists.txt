squall_test(
  checker_unit_tests
  SOURCES compact_history_test.cpp
          input_file_test.cpp
          jsonl_compact_test.cpp
          jsonl_test.cpp
          notes_test.cpp
          operation_test.cpp
          pairing_model_test.cpp
          recorder_test.cpp
          text_input_test.cpp
          value_table_test.cpp
          value_test.cpp
          visible_text_test.cpp
  DEPS squall_history)

# Not a test: bin/squall-bench-history prints how fast histories are read.
add_executable(squall-bench-history ${PROJECT_SOURCE_DIR}/tests/bench/history_bench.cpp)
add_dependencies(benchmarks squall-bench-history)
target_link_libraries(squall-bench-history PRIVATE squall_history fmt::fmt)
set_target_properties(squall-bench-history PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_subdirectory(formats)
