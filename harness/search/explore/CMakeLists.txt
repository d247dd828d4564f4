squall_library(squall_harness_explore UNIT engines SOURCES
  deepening.cpp
  disk.cpp
  history.cpp
  history_rules.cpp
  interner.cpp
  locals.cpp
  model.cpp
  node.cpp
  options.cpp
  path.cpp
  report.cpp
  search.cpp
  state.cpp
  symmetry.cpp
  words.cpp
  DEPS squall_harness_sim squall_raft squall_history
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
