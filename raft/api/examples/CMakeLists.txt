# Programs that docs/ explains, for users to copy.
set(programs core_three_nodes counter dinner election_threads mailbox_map raft_register text_store typed_accounts)
# Services that Squall tests (tests/raft/api/CMakeLists.txt).
set(services broadcaster_register commands_register core_register election_service mailbox_register node_register raft_service)
foreach(example IN LISTS programs services)
  add_executable(${example} ${example}.cpp)
  target_link_libraries(${example} PRIVATE squall_raft_api nlohmann_json::nlohmann_json)
  squall_optimize(${example} COLD)
  set_target_properties(${example} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/examples)
endforeach()
add_custom_target(raft_services)
add_dependencies(raft_services ${services})

target_link_libraries(text_store PRIVATE CLI11::CLI11)
