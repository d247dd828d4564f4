squall_library(
  squall_history
  SOURCES ability.cpp assert.cpp compact_builder.cpp
          compact_history.cpp
          event.cpp
          fault_rows.cpp
          input_file.cpp
          jsonl.cpp
          jsonl_compact.cpp
          jsonl_lines.cpp
          jsonl_scan.cpp
          jsonl_write.cpp
          notes.cpp
          open_operations.cpp
          operation.cpp
          recorder.cpp
          text_input.cpp
          transactions.cpp
          transactions_builder.cpp
          value.cpp
          value_table.cpp
          visible_text.cpp
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json
  INSTALL history INTERNAL assert.hpp line_buffer.hpp number_text.hpp utf8.hpp)

if(SQUALL_HARNESS)
  add_subdirectory(formats)
endif()
