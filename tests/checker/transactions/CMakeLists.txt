# A library is optimized, which the exhaustive searches need.
squall_library(
  squall_small_transactions WARM
  SOURCES commit_orders.cpp drawn_history.cpp exhaustive_search.cpp mutated_history.cpp small_history.cpp
  DEPS squall_checker_transactions)

squall_test(
  checker_unit_tests
  SOURCES phenomena_test.cpp recorded_transactions_test.cpp run_check_test.cpp
  DEPS squall_small_transactions squall_history_formats nlohmann_json::nlohmann_json)

# Compared with an exhaustive search.
squall_test(
  property_tests
  SOURCES exhaustive_test.cpp mutation_test.cpp sessions_test.cpp
  DEPS squall_small_transactions)
