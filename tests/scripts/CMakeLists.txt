foreach(script setup choose_build ci nightly report build steps lint measure mutants results
               library_benchmark reproduce)
  add_test(NAME scripts.${script} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.py
                                          ${PROJECT_SOURCE_DIR})
  set_tests_properties(scripts.${script} PROPERTIES LABELS unit)
endforeach()
# It needs clang-tidy, which only `scripts/test --all` installs.
set_tests_properties(scripts.lint PROPERTIES LABELS package)
