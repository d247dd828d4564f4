squall_library(
  squall_checker_transactions
  SOURCES check.cpp
          components.cpp
          consistency.cpp
          cycle_search.cpp
          cycles.cpp
          every_order.cpp
          evidence.cpp
          facts.cpp
          followers.cpp
          fractured.cpp
          graph.cpp
          lists.cpp
          phenomenon.cpp
          reads.cpp
          registers.cpp
          repeated_values.cpp
          replay.cpp
          run_check.cpp
          sequential_search.cpp
          sessions.cpp
          stale_reads.cpp
          story.cpp
          summary.cpp
          timetable.cpp
          touches.cpp
          version_order.cpp
          words.cpp
  DEPS squall_checker squall_history
  THIRD_PARTY fmt::fmt
  INSTALL checker)
