squall_library(
  squall_harness_dialect
  SOURCES acknowledged_index.cpp body.cpp conventions.cpp decode.cpp deferred_rules.cpp mapping.cpp
          message_type.cpp observer.cpp offsets.cpp placements.cpp quote.cpp readings.cpp recognizer.cpp replies.cpp
          validation.cpp
  DEPS squall_harness squall_harness_toml squall_checker
  THIRD_PARTY fmt::fmt)
