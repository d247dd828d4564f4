squall_library(
  squall_harness_cli COLD UNIT commands
  SOURCES check_command.cpp
          bisect_command.cpp
          campaign_flags.cpp
          command_line.cpp
          compare_command.cpp
          compare_flags.cpp
          completion.cpp
          convert_command.cpp
          crash_signal.cpp
          explore_command.cpp
          format_options.cpp
          help_command.cpp
          help_format.cpp
          help_tables.cpp
          list_command.cpp
          maelstrom_flags.cpp
          man_page.cpp
          plan_flags.cpp
          progress_line.cpp
          report_command.cpp
          run_command.cpp
          shrink_command.cpp
          sim_command.cpp
          standard_streams.cpp
          stop_signals.cpp
          suite_command.cpp
          suite_conclusion.cpp
          suite_merge_command.cpp
          suite_mute_command.cpp
          suite_parts.cpp
          suite_triage_command.cpp
          system_command.cpp
          traces_command.cpp
          typed_values.cpp
          zoo_command.cpp
  DEPS squall_harness_check squall_harness_compare_work squall_harness_experiment squall_harness_explore
       squall_harness_campaign_work squall_harness_scorecard squall_harness_suite_work
  THIRD_PARTY CLI11::CLI11 fmt::fmt Boost::filesystem nlohmann_json::nlohmann_json)

squall_program(
  squall
  SOURCES main.cpp
  DEPS squall_harness_cli
  HOT squall_harness_sim squall_raft squall_raft_replica squall_raft_server squall_raft_storage squall_checker
      squall_history squall_history_formats squall_checker_transactions squall_harness squall_harness_explore
      squall_harness_process squall_harness_report)
add_dependencies(squall squall_node_support)
add_dependencies(squall_programs squall raft-node)

if(SQUALL_INSTALL)
  # The program knows its flags, so it writes these two itself.
  set(manual ${CMAKE_CURRENT_BINARY_DIR}/squall.1)
  set(completion ${CMAKE_CURRENT_BINARY_DIR}/squall)
  add_custom_command(
    OUTPUT ${manual} ${completion}
    COMMAND squall man > ${manual}
    COMMAND squall completion bash > ${completion}
    DEPENDS squall
    VERBATIM)
  add_custom_target(squall_manual ALL DEPENDS ${manual} ${completion})
  add_dependencies(installation squall_manual)
  install(FILES ${manual} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
  install(FILES ${completion} DESTINATION share/bash-completion/completions)
endif()
