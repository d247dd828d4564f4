squall_test(
  run_unit_tests
  SOURCES administration_test.cpp
          attempts_test.cpp
          audit_test.cpp
          availability_bound_test.cpp availability_test.cpp
          clients_test.cpp
          duplicated_messages_test.cpp
          duration_text_test.cpp
          element_fates_test.cpp
          fake_cluster.cpp
          fault_pacer_test.cpp
          fault_retries_test.cpp
          faults_test.cpp
          judge_test.cpp
          live_judge_test.cpp
          members_test.cpp
          mix_test.cpp
          node_message_test.cpp
          node_names_test.cpp observed_defaults_test.cpp
          plan_test.cpp
          quotes_test.cpp
          recovery_test.cpp
          run_exits_test.cpp
          telling_line_test.cpp
          run_property_test.cpp
          run_test.cpp
          scorecard_test.cpp
          swarm_test.cpp
          sweep_coverage_test.cpp
          transactions_test.cpp
          ${PROJECT_SOURCE_DIR}/tests/checker/generated_history.cpp
  DEPS squall_harness nlohmann_json::nlohmann_json)
