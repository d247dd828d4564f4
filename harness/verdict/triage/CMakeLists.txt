squall_library(
  squall_harness_triage COLD UNIT experiments
  SOURCES assignments.cpp
          blocked_tasks.cpp
          circumstance.cpp
          client_view.cpp
          confirmation.cpp
          election_stages.cpp
          evidence.cpp
          group_names.cpp
          groups.cpp
          headline.cpp
          judged_period.cpp
          last_changes.cpp
          outage.cpp
          period_messages.cpp
          reigns.cpp
          sentences.cpp
          service_view.cpp
          states.cpp
          stoppage.cpp
          symptom.cpp
          trace_view.cpp
          unheard.cpp
          votes.cpp
          withheld.cpp
  DEPS squall_harness squall_harness_store
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
