squall_test(
  command_sim_tests
  SOURCES deadlines_test.cpp options_test.cpp searched_test.cpp
  DEPS squall_harness_cli CLI11::CLI11)
target_compile_definitions(command_sim_tests PRIVATE REQUEST_FIXTURES="${CMAKE_CURRENT_SOURCE_DIR}")

add_test(NAME request.commands COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py
                                       $<TARGET_FILE:squall>)
set_tests_properties(request.commands PROPERTIES LABELS process TIMEOUT 400 COST 30)
