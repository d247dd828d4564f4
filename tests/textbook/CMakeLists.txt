add_executable(textbook-raft election.cpp main.cpp raft.cpp)
target_link_libraries(textbook-raft PRIVATE squall_options)
set_target_properties(textbook-raft PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
add_dependencies(harness_tests textbook-raft)

foreach(case IN ITEMS Simulated Real)
  add_test(NAME textbook.${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/textbook_test.py
                                         $<TARGET_FILE:squall> $<TARGET_FILE:textbook-raft> ${case})
endforeach()
set_tests_properties(textbook.Simulated PROPERTIES LABELS sim TIMEOUT 600)
set_tests_properties(textbook.Real PROPERTIES LABELS process TIMEOUT 600)
