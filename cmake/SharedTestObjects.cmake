# Lets a build link the test code that the preset `quick` has compiled, instead of compiling it again. The same tests
# then run against this build's optimized or sanitized libraries.
#
# Shared test code must not depend on its build: no macro may hold the path of a target, and sanitizers must be detected
# at run time. Code that only a test instantiates is not sanitized.

option(SQUALL_SHARE_TEST_OBJECTS "Link the unit, property and sample tests from the objects of build/quick" OFF)
# That build would start itself without end.
if(CMAKE_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/quick")
  set(SQUALL_SHARE_TEST_OBJECTS OFF)
endif()

# Two instances of Ninja must not work in one directory.
set_property(GLOBAL APPEND PROPERTY JOB_POOLS squall_quick_build=1)

# squall_linked_libraries(OUT TARGET): the project's static libraries that the target links, directly or indirectly.
function(squall_linked_libraries out target)
  set(pending ${target})
  set(seen)
  set(libraries)
  while(pending)
    list(POP_FRONT pending library)
    if(library IN_LIST seen OR NOT TARGET "${library}")
      continue()
    endif()
    list(APPEND seen ${library})
    get_target_property(type ${library} TYPE)
    get_target_property(imported ${library} IMPORTED)
    if(type STREQUAL "STATIC_LIBRARY" AND NOT imported)
      list(APPEND libraries ${library})
    endif()
    foreach(property LINK_LIBRARIES INTERFACE_LINK_LIBRARIES)
      get_property(needs TARGET ${library} PROPERTY ${property})
      list(APPEND pending ${needs})
    endforeach()
  endwhile()
  set(${out} ${libraries} PARENT_SCOPE)
endfunction()

# squall_link_shared_object(PROGRAM): replaces the program's sources. Call it after all of them have been added.
function(squall_link_shared_object program)
  get_target_property(macros ${program} COMPILE_DEFINITIONS)
  if(macros MATCHES "TARGET_FILE")
    message(FATAL_ERROR "${program} is shared between builds, so its macros must not name a target's file")
  endif()
  set(quick ${PROJECT_SOURCE_DIR}/build/quick)
  set(object tests/CMakeFiles/${program}.dir/Unity/unity_0_cxx.cxx.o)
  add_custom_target(
    ${program}_object
    COMMAND test -f ${quick}/build.ninja || ${CMAKE_COMMAND} --preset quick
    COMMAND ${CMAKE_COMMAND} --build ${quick} --target ${object} -- --quiet
    BYPRODUCTS ${quick}/${object}
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    COMMENT "Updating the test code of ${program} in build/quick"
    JOB_POOL squall_quick_build
    VERBATIM)
  set_target_properties(${program} PROPERTIES SOURCES ${quick}/${object} LINKER_LANGUAGE CXX
                                              DISABLE_PRECOMPILE_HEADERS ON)
  add_dependencies(${program} ${program}_object)
  if(SQUALL_SANITIZE)
    # The linker keeps the first copy of an inline function. If that came from the tests, the libraries would call
    # unsanitized code.
    squall_linked_libraries(libraries ${program})
    squall_objects(sanitized ${libraries})
    target_link_options(${program} PRIVATE ${sanitized})
  endif()
endfunction()
