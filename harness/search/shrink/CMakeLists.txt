squall_library(squall_harness_shrink COLD UNIT experiments SOURCES
  bites.cpp
  config_edits.cpp
  ddmin.cpp
  fault_edits.cpp
  fault_joins.cpp
  last_burst.cpp
          observed_run.cpp
  pairs.cpp
  passes.cpp
  plan_edits.cpp
  race.cpp
  redrawn.cpp
  search.cpp
  session.cpp
  shrinker.cpp
  size.cpp
  sketches.cpp
  DEPS squall_harness squall_nemesis
  THIRD_PARTY fmt::fmt)
