# The style sheet and the program of the page of all runs, as a C++ source.
set(runs_web ${CMAKE_CURRENT_BINARY_DIR}/runs_web.cpp)
add_custom_command(
  OUTPUT ${runs_web}
  COMMAND ${CMAKE_COMMAND} -D FOLDER=${CMAKE_CURRENT_SOURCE_DIR}/web -D OUT=${runs_web} -P
          ${CMAKE_CURRENT_SOURCE_DIR}/web/embed.cmake
  DEPENDS web/runs.css web/runs.js web/embed.cmake
  VERBATIM)
# A library with a generated source waits for all its dependencies, so this one has none.
squall_library(squall_suite_web SOURCES ${runs_web})

squall_library(
  squall_harness_suite COLD UNIT commands
  SOURCES cell_course.cpp
          cell_notes.cpp
          cells.cpp
          index_page.cpp
          index_words.cpp
          known_defects.cpp
          matrix_reader.cpp
          mute.cpp
          origin_words.cpp
          priority.cpp
          process_shrink.cpp
          reduced_groups.cpp
          configuration_reader.cpp
          fault_states.cpp
          first_cells.cpp
          retention.cpp
          runs_page.cpp
          schedule.cpp
          shard.cpp
          slurm.cpp
          suite_file.cpp
          summary.cpp
          summary_json.cpp
          summary_junit.cpp
          summary_text.cpp
          sweep_summary.cpp
  DEPS squall_harness squall_harness_report squall_harness_request squall_harness_store squall_harness_toml squall_harness_triage
       squall_suite_web
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json)
