# TOML files whose messages name the line: what suite files and descriptions of services are read with.
squall_library(
  squall_harness_toml COLD UNIT experiments
  SOURCES document.cpp fields.cpp
  DEPS squall_harness squall_history
  THIRD_PARTY fmt::fmt tomlplusplus::tomlplusplus)
