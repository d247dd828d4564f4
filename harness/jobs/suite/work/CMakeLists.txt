squall_library(
  squall_harness_suite_work COLD UNIT commands
  SOURCES attempt.cpp
          children.cpp
          clock.cpp
          defect_labels.cpp
          dry_run.cpp
          failure.cpp
          input.cpp
          ledger.cpp
          measured.cpp
          merge.cpp
          on_end.cpp
          outputs.cpp
          owner.cpp
          progress.cpp
          runs_folder.cpp
          session.cpp
          shrinker.cpp
          subject.cpp
          work.cpp
  DEPS squall_harness_campaign squall_harness_store squall_harness_suite squall_harness_triage
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
