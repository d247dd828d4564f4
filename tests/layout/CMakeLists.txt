add_test(NAME layout.include_directions
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_include_directions.py
                 ${PROJECT_SOURCE_DIR})
set_tests_properties(layout.include_directions PROPERTIES LABELS unit)
add_test(NAME layout.checks
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_checks.py ${PROJECT_SOURCE_DIR})
set_tests_properties(layout.checks PROPERTIES LABELS unit)
add_test(NAME layout.fixed_seeds
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_fixed_seeds.py ${PROJECT_SOURCE_DIR})
set_tests_properties(layout.fixed_seeds PROPERTIES LABELS unit)
add_test(NAME layout.fmt_headers
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_fmt_headers.py ${PROJECT_SOURCE_DIR})
set_tests_properties(layout.fmt_headers PROPERTIES LABELS unit)
add_test(NAME layout.kinds
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_kinds.py ${PROJECT_SOURCE_DIR})
set_tests_properties(layout.kinds PROPERTIES LABELS unit)
add_test(NAME layout.released_hosts COMMAND ${PROJECT_SOURCE_DIR}/scripts/refresh-released-hosts --check)
set_tests_properties(layout.released_hosts PROPERTIES LABELS unit)
add_test(NAME layout.assertions
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_assertions.py ${PROJECT_SOURCE_DIR})
set_tests_properties(layout.assertions PROPERTIES LABELS unit)
