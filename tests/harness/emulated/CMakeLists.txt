squall_test(run_unit_tests SOURCES byte_stream_test.cpp peer_traffic_test.cpp DEPS squall_harness_process)

if(TARGET squall_emulator)
  foreach(case IN ITEMS Programs Disks Commands Services OwnNode)
    add_test(NAME emulated.${case} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/emulated_test.py
                                           $<TARGET_FILE:squall> ${case})
    set_tests_properties(emulated.${case} PROPERTIES LABELS sim TIMEOUT 900 COST 20)
  endforeach()
endif()

add_test(NAME emulated.RealTwin COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/emulated_test.py
                                        $<TARGET_FILE:squall> RealTwin)
set_tests_properties(emulated.RealTwin PROPERTIES LABELS process TIMEOUT 300 COST 20)

add_subdirectory(kernel)
add_subdirectory(storage)
