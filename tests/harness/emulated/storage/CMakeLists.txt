if(TARGET squall_emulator)
  foreach(case IN ITEMS Quick Sqlite Leveldb Lmdb)
    add_test(NAME emulated.storage.${case}
             COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/storage_test.py $<TARGET_FILE:squall> ${case})
    set_tests_properties(emulated.storage.${case} PROPERTIES LABELS sim TIMEOUT 300 SKIP_RETURN_CODE 77)
  endforeach()
  set_property(TEST emulated.storage.Sqlite emulated.storage.Leveldb emulated.storage.Lmdb APPEND PROPERTY LABELS hosts)
endif()
