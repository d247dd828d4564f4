squall_library(
  squall_harness WARM UNIT runs
  SOURCES duration_text.cpp
          node_names.cpp
          remark.cpp
          shell_word.cpp
          suggestion.cpp
          judge/audit_checks.cpp
          judge/availability.cpp
          judge/availability_bound.cpp
          judge/catch_up.cpp
          judge/basis.cpp
          judge/definite_rules.cpp
          judge/duplicated_messages.cpp
          judge/early_findings.cpp
          judge/element_fates.cpp
          judge/fault_counts.cpp
          judge/ignored_checks.cpp
          judge/judge.cpp
          judge/live_judge.cpp
          judge/lock_findings.cpp
          judge/loss_words.cpp
          judge/majorities.cpp
          judge/ok_fraction.cpp
          judge/recovery_checks.cpp
          judge/run_coverage.cpp
          judge/run_size.cpp
          judge/severity.cpp
          judge/sweep_coverage.cpp
          judge/trial_verdict.cpp
          judge/workload_checks.cpp
          plan/client_slots.cpp
          plan/crash_points.cpp
          plan/faults_read.cpp
          plan/faults_write.cpp
          plan/host_settings.cpp
          plan/json.cpp
          plan/json_fields.cpp
          plan/operations.cpp
          plan/plan.cpp
          plan/swarm.cpp
          plan/swarm_limits.cpp
          plan/triggers.cpp
          run/answer_log.cpp
          run/attempts.cpp
          run/audit.cpp
          run/clients.cpp
          run/mix.cpp
          run/convergence.cpp
          run/early_end.cpp
          run/exits.cpp
          run/failover_probe.cpp
          run/fault_pacer.cpp
          run/fault_retries.cpp
          run/faults.cpp
          run/faults_after_healing.cpp
          run/final_reads.cpp
          run/leader_tour.cpp
          run/log_line.cpp
          run/lost_nodes.cpp
          run/members.cpp
          run/mistakes.cpp
          run/node_message.cpp
          run/operations.cpp
          run/quotes.cpp
          run/read_sweep.cpp
          run/receptions.cpp
          run/recovery.cpp
          run/root_cause.cpp
          run/run.cpp
          run/serving.cpp
          run/telling_line.cpp
          run/transactions.cpp
          run/waiting_faults.cpp
          run/watch.cpp
          run/write_once.cpp
          scorecard/json.cpp
          scorecard/scorecard.cpp
          scorecard/text.cpp
  DEPS squall_history squall_checker squall_checker_transactions squall_workloads squall_nemesis
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(toml)
add_subdirectory(services)
add_subdirectory(systems)
add_subdirectory(maelstrom)
add_subdirectory(dialect)
add_subdirectory(request)
add_subdirectory(disk)
add_subdirectory(os)
add_subdirectory(process)
add_subdirectory(sim)
add_subdirectory(lockstep)
add_subdirectory(explore)
add_subdirectory(report)
add_subdirectory(search)
add_subdirectory(shrink)
add_subdirectory(store)
add_subdirectory(triage)
add_subdirectory(suite)
add_subdirectory(compare)
add_subdirectory(experiment)
add_subdirectory(campaign)
add_subdirectory(check)
add_subdirectory(scorecard)
add_subdirectory(suite/work)
add_subdirectory(compare/work)
add_subdirectory(cli)
add_subdirectory(testing)

# Sanitizers bring their own allocator, and must see every block being freed.
if(NOT SQUALL_SANITIZE AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  add_library(squall_block_cache OBJECT block_cache.cpp)
  target_link_libraries(squall_block_cache PRIVATE squall_options)
  target_link_libraries(squall PRIVATE squall_block_cache)
  target_link_libraries(squall-runner PRIVATE squall_block_cache)
endif()
