squall_library(
  squall_harness_check COLD UNIT commands
  SOURCES check_etcd.cpp
          check_file.cpp
          check_jobs.cpp
          check_page.cpp
          check_transactions.cpp
          check_workload.cpp
          checked_json.cpp
          collections.cpp
          doubts.cpp
          history_mapping.cpp
          initial_value.cpp
          observed.cpp
          transactions_page.cpp
  DEPS squall_checker_etcd squall_checker_transactions squall_harness_toml squall_history_formats squall_harness_experiment
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
