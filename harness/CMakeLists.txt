squall_library(
  squall_harness WARM UNIT runs
  SOURCES support/duration_text.cpp
          run/node_names.cpp
          support/remark.cpp
          support/shell_word.cpp
          support/suggestion.cpp
          systems/facts.cpp
          verdict/judge/audit_checks.cpp
          verdict/judge/availability.cpp
          verdict/judge/availability_bound.cpp
          verdict/judge/catch_up.cpp
          verdict/judge/stable_leader.cpp
          verdict/judge/basis.cpp
          verdict/judge/definite_rules.cpp
          verdict/judge/duplicated_messages.cpp
          verdict/judge/early_findings.cpp
          verdict/judge/element_fates.cpp
          verdict/judge/fault_counts.cpp
          verdict/judge/ignored_checks.cpp
          verdict/judge/judge.cpp
          verdict/judge/live_judge.cpp
          verdict/judge/lock_findings.cpp
          verdict/judge/loss_words.cpp
          verdict/judge/majorities.cpp
          verdict/judge/ok_fraction.cpp
          verdict/judge/recovery_checks.cpp
          verdict/judge/run_coverage.cpp
          verdict/judge/run_size.cpp
          verdict/judge/severity.cpp
          verdict/judge/run_tally.cpp
          verdict/judge/trial_verdict.cpp
          verdict/judge/workload_checks.cpp
          run/plan/client_slots.cpp
          run/plan/crash_points.cpp
          run/plan/faults_json.cpp
          run/plan/host_settings.cpp
          run/plan/json.cpp
          run/plan/json_fields.cpp
          run/plan/operations.cpp
          run/plan/plan.cpp
          run/plan/plan_fields.cpp
          run/plan/swarm.cpp
          run/plan/swarm_limits.cpp
          run/plan/triggers.cpp
          run/answer_log.cpp
          run/attempts.cpp
          run/audit.cpp
          run/backup_guard.cpp
          run/clients.cpp
          run/mix.cpp
          run/convergence.cpp
          run/deadlines.cpp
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
          run/backup.cpp
          run/mistakes.cpp
          run/roles.cpp
          run/node_flags.cpp
          run/node_message.cpp
          run/large_values.cpp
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
          jobs/scorecard/json.cpp
          jobs/scorecard/scorecard.cpp
          jobs/scorecard/text.cpp
  DEPS squall_history squall_checker squall_checker_transactions squall_workloads squall_nemesis
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(support/toml)
add_subdirectory(systems/services)
add_subdirectory(support)
add_subdirectory(systems)
add_subdirectory(systems/maelstrom)
add_subdirectory(systems/dialect)
add_subdirectory(systems/messages)
add_subdirectory(jobs/request)
add_subdirectory(drivers/disk)
add_subdirectory(support/os)
add_subdirectory(drivers/process)
add_subdirectory(drivers/sim)
add_subdirectory(drivers/lockstep)
add_subdirectory(search/explore)
add_subdirectory(verdict/report)
add_subdirectory(search)
add_subdirectory(search/shrink)
add_subdirectory(verdict/store)
add_subdirectory(verdict/triage)
add_subdirectory(jobs/suite)
add_subdirectory(jobs/compare)
add_subdirectory(jobs/experiment)
add_subdirectory(jobs/campaign)
add_subdirectory(jobs/check)
add_subdirectory(jobs/scorecard)
add_subdirectory(jobs/suite/work)
add_subdirectory(jobs/compare/work)
add_subdirectory(jobs/campaign/work)
add_subdirectory(cli)
add_subdirectory(testing)

# Sanitizers bring their own allocator, and must see every block being freed.
if(NOT SQUALL_SANITIZE AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  add_library(squall_block_cache OBJECT support/block_cache.cpp)
  target_link_libraries(squall_block_cache PRIVATE squall_options)
  target_link_libraries(squall PRIVATE squall_block_cache)
  target_link_libraries(squall-runner PRIVATE squall_block_cache)
endif()
