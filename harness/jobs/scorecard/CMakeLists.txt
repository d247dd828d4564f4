# scorecard.cpp, json.cpp and text.cpp only count and print: they belong to squall_harness.
squall_library(
  squall_harness_scorecard COLD UNIT commands
  SOURCES inspector.cpp
          kept.cpp
          progress.cpp
  DEPS squall_harness_campaign
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
