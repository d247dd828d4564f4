cmake_minimum_required(VERSION 4.4)
project(squall VERSION 0.4.0 LANGUAGES CXX DESCRIPTION "Correctness testing for Raft")

# A project that takes Squall in (FetchContent, add_subdirectory) gets the libraries only, and no bugs in them.
include(CMakeDependentOption)
option(SQUALL_HARNESS "Build the programs: squall, raft-node, squall-runner" ${PROJECT_IS_TOP_LEVEL})
cmake_dependent_option(SQUALL_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL} SQUALL_HARNESS OFF)
option(SQUALL_INSTALL "Let cmake --install and cpack take Squall" ${PROJECT_IS_TOP_LEVEL})
option(SQUALL_ZOO "Compile the catalogue of switchable bugs into the Raft" ${PROJECT_IS_TOP_LEVEL})
option(SQUALL_FUZZ "Build the fuzz targets for libFuzzer (clang only)" OFF)
set(SQUALL_WARNING_FLAGS "" CACHE STRING "Extra warning flags; the presets add -Werror here")
set(SQUALL_SANITIZE "" CACHE STRING "Sanitizers for the whole build, such as address,undefined")

list(APPEND CMAKE_MODULE_PATH ${CMAKE_CURRENT_SOURCE_DIR}/cmake)
include(Install)
include(Squall)

# Folder = library = namespace. What may know what is stated in docs/internals/architecture.md and enforced by
# tests/layout/test_include_directions.py.
add_subdirectory(history)
add_subdirectory(raft)
add_subdirectory(checker)
add_subdirectory(hosts/sdk/c)
if(SQUALL_HARNESS)
  add_subdirectory(workloads)
  add_subdirectory(nemesis)
  add_subdirectory(harness)
  add_subdirectory(hosts/emulator)
endif()

squall_define_parts()
include(Testing)
if(SQUALL_INSTALL)
  squall_install_package()
  if(SQUALL_HARNESS AND PROJECT_IS_TOP_LEVEL)
    include(Package)
  endif()
endif()

if(SQUALL_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
