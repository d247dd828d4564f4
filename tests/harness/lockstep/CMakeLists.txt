squall_test(
  run_unit_tests
  SOURCES connections_test.cpp lines_test.cpp node_test.cpp plans_test.cpp transcript_test.cpp
  DEPS squall_harness_lockstep squall_harness_search nlohmann_json::nlohmann_json)

foreach(case IN ITEMS Misbehaviour Determinism Store Models ExampleRaft Campaigns EtcdRaft Libraft PySyncObj)
  add_test(NAME hosts.${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/hosts_test.py
                                      $<TARGET_FILE:squall> ${case})
  set_tests_properties(hosts.${case} PROPERTIES LABELS sim TIMEOUT 900 COST 20 SKIP_RETURN_CODE 77)
endforeach()

add_test(NAME hosts.Extensions COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/extensions_test.py
                                       $<TARGET_FILE:squall>)
set_tests_properties(hosts.Extensions PROPERTIES LABELS sim TIMEOUT 900 COST 8)

add_test(NAME libraries.Versions COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/library_versions_test.py
                                         $<TARGET_FILE:squall>)
set_tests_properties(libraries.Versions PROPERTIES LABELS sim TIMEOUT 900 COST 8)

add_test(NAME libraries.Commands COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/library_commands_test.py
                                         $<TARGET_FILE:squall>)
set_tests_properties(libraries.Commands PROPERTIES LABELS sim TIMEOUT 900 COST 5)

add_test(NAME hosts.Declarations COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/declarations_test.py
                                         $<TARGET_FILE:squall>)
set_tests_properties(hosts.Declarations PROPERTIES LABELS sim TIMEOUT 900 COST 6)

foreach(case IN ITEMS Hosts Processes)
  add_test(NAME administration.${case} COMMAND ${Python3_EXECUTABLE} -B
                                               ${CMAKE_CURRENT_SOURCE_DIR}/administration_test.py $<TARGET_FILE:squall> ${case})
endforeach()
set_tests_properties(administration.Hosts PROPERTIES LABELS sim TIMEOUT 900 COST 4)
set_tests_properties(administration.Processes PROPERTIES LABELS process TIMEOUT 600 COST 15)

foreach(case IN ITEMS PythonLibrary CLibrary RustLibrary ReleasedPaths)
  add_test(NAME hosts.${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/libraries_test.py
                                      $<TARGET_FILE:squall> ${case})
  set_tests_properties(hosts.${case} PROPERTIES LABELS sim TIMEOUT 900 COST 20 SKIP_RETURN_CODE 77)
endforeach()

# With an empty cache, each of these would compile Go's standard library, so they take turns.
foreach(case IN ITEMS Runtime Guide Build)
  add_test(NAME hosts.Go${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/goroutines_test.py
                                        $<TARGET_FILE:squall> ${case})
  set_tests_properties(hosts.Go${case} PROPERTIES LABELS sim TIMEOUT 900 COST 8 SKIP_RETURN_CODE 77 RESOURCE_LOCK go)
endforeach()

add_test(NAME hosts.MitLab COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/lab_test.py $<TARGET_FILE:squall>)
set_tests_properties(hosts.MitLab PROPERTIES LABELS "sim;hosts" TIMEOUT 900 COST 8 SKIP_RETURN_CODE 77 RESOURCE_LOCK go)

add_test(NAME hosts.HashicorpRaft COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/hashicorp_test.py
                                          $<TARGET_FILE:squall>)
set_tests_properties(hosts.HashicorpRaft PROPERTIES LABELS sim TIMEOUT 900 COST 8 SKIP_RETURN_CODE 77)

add_test(NAME hosts.EtcdVersions COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/etcd_test.py
                                         $<TARGET_FILE:squall>)
set_tests_properties(hosts.EtcdVersions PROPERTIES LABELS "sim;hosts" TIMEOUT 900 SKIP_RETURN_CODE 77)

add_test(NAME hosts.Openraft COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/openraft_test.py
                                     $<TARGET_FILE:squall>)
set_tests_properties(hosts.Openraft PROPERTIES LABELS "sim;hosts" TIMEOUT 1800 SKIP_RETURN_CODE 77)

add_test(NAME hosts.Crates COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/crates_test.py
                                   $<TARGET_FILE:squall>)
set_tests_properties(hosts.Crates PROPERTIES LABELS "sim;hosts" TIMEOUT 1800 SKIP_RETURN_CODE 77)

# These test the shipped hosts and the host libraries. The others test the harness.
foreach(case IN ITEMS EtcdRaft HashicorpRaft Libraft PySyncObj PythonLibrary CLibrary RustLibrary ReleasedPaths
                      GoRuntime GoGuide GoBuild)
  set_property(TEST hosts.${case} APPEND PROPERTY LABELS hosts)
endforeach()
