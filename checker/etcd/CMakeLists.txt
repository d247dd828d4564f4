squall_library(
  squall_checker_etcd
  SOURCES check.cpp findings.cpp order_search.cpp store.cpp watch_rules.cpp
  DEPS squall_checker squall_history
  THIRD_PARTY fmt::fmt)
