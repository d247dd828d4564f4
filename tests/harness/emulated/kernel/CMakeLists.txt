if(TARGET squall_emulator)
  add_dependencies(harness_tests squall_emulator)
  add_test(NAME emulated.kernel COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/kernel_test.py
                                        $<TARGET_FILE:squall_emulator>)
  set_tests_properties(emulated.kernel PROPERTIES LABELS sim TIMEOUT 300)
endif()
