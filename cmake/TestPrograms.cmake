# Declares GoogleTest programs and the tests in them. There are few programs, because each one compiles the templates of
# GoogleTest, RapidCheck and JSON again.
include(GoogleTest)
include(SharedTestObjects)

# squall_test_program(NAME LABEL label GROUP target [TIMEOUT seconds] [TEMPLATES] [HOT library...])
# Every TEST becomes a ctest entry with the label, and building GROUP builds the program. The timeout only guards
# against hanging. The HOT libraries are linked first; see squall_objects. TEMPLATES marks a program that tests
# templates which no library instantiates, so that a sanitized build must compile it again.
function(squall_test_program name)
  cmake_parse_arguments(arg "TEMPLATES" "LABEL;GROUP;TIMEOUT" "HOT" ${ARGN})
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 300)
  endif()
  add_executable(${name})
  target_link_libraries(${name} PRIVATE squall_test_main)
  target_precompile_headers(${name} REUSE_FROM squall_test_main)
  if(CMAKE_BUILD_TYPE MATCHES "^(Release|Quick)$" OR SQUALL_SANITIZE)
    # As options, they precede the unoptimized object of the tests.
    squall_objects(hot ${arg_HOT})
    target_link_options(${name} PRIVATE ${hot})
    target_link_libraries(${name} PRIVATE ${arg_HOT})
  endif()
  gtest_discover_tests(${name} DISCOVERY_TIMEOUT 60 PROPERTIES LABELS ${arg_LABEL} TIMEOUT ${arg_TIMEOUT})
  add_dependencies(${arg_GROUP} ${name})
  if(SQUALL_SHARE_TEST_OBJECTS AND arg_GROUP MATCHES "^(unit|sample)_tests$"
     AND NOT (arg_TEMPLATES AND SQUALL_SANITIZE))
    cmake_language(EVAL CODE "cmake_language(DEFER CALL squall_link_shared_object ${name})")
  endif()
  if(SQUALL_SANITIZE MATCHES "^address" AND arg_GROUP STREQUAL "unit_tests")
    squall_test_batches(${name} 8)
  endif()
endfunction()

# squall_test_batches(PROGRAM COUNT)
# Under ASan, starting a program takes longer than most of its tests. This divides all of them among COUNT entries with
# the label `batch`, which exist only with `ctest -C batches`. The individual entries get the label `batched`, so that
# such a run can exclude them.
function(squall_test_batches program count)
  math(EXPR last "${count} - 1")
  foreach(index RANGE ${last})
    add_test(NAME ${program}.batch${index} COMMAND ${program} CONFIGURATIONS batches)
    set_tests_properties(${program}.batch${index} PROPERTIES LABELS batch TIMEOUT 900
                         ENVIRONMENT "GTEST_TOTAL_SHARDS=${count};GTEST_SHARD_INDEX=${index}")
  endforeach()
  squall_test_properties(${program} . LABELS batched)
endfunction()

# squall_test(PROGRAM SOURCES a.cpp... DEPS library...): adds tests to a program of tests/CMakeLists.txt.
function(squall_test program)
  cmake_parse_arguments(arg "" "" "SOURCES;DEPS" ${ARGN})
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "squall_test takes SOURCES and DEPS, not ${arg_UNPARSED_ARGUMENTS}")
  endif()
  foreach(source IN LISTS arg_SOURCES)
    # Two directories may add the same file.
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    target_sources(${program} PRIVATE ${source})
  endforeach()
  target_link_libraries(${program} PRIVATE ${arg_DEPS})
endfunction()

# squall_test_properties(PROGRAM REGEX property value...)
# Sets ctest properties on the program's tests that match REGEX. A later call overrides an earlier one, except that
# labels accumulate. COST is about the seconds that a test takes, so that long ones start first. PROCESSORS marks one
# that keeps cores busy.
function(squall_test_properties program regex)
  string(MD5 id "${regex} ${ARGN}")
  set(script ${CMAKE_CURRENT_BINARY_DIR}/${program}_${id}.cmake)
  list(JOIN ARGN " " properties)
  # The names of the tests are known only after the build, so ctest selects them.
  file(CONFIGURE OUTPUT ${script} @ONLY CONTENT [=[
set(matching "${@program@_TESTS}")
list(FILTER matching INCLUDE REGEX "@regex@")
if(matching)
  set_tests_properties(${matching} PROPERTIES @properties@)
endif()
]=])
  get_target_property(directory ${program} SOURCE_DIR)
  set_property(DIRECTORY ${directory} APPEND PROPERTY TEST_INCLUDE_FILES ${script})
endfunction()
