find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED)
include(GoogleTest)

# What `tests/test_data.hpp` takes where SQUALL_TEST_DATA is not set.
add_compile_definitions(SQUALL_DEFAULT_TEST_DATA="${PROJECT_SOURCE_DIR}/../shared/data")

# Optimizing a test takes longer than running it. The libraries under test stay as users have them.
add_library(squall_test_options INTERFACE)
target_link_libraries(squall_test_options INTERFACE squall_options)
target_compile_options(squall_test_options INTERFACE $<$<CONFIG:Release>:-O0>)

add_library(squall_test_main STATIC test_main.cpp)
target_link_libraries(squall_test_main PUBLIC squall_test_options rapidcheck rapidcheck_gtest GTest::gtest GTest::gmock
                                              fmt::fmt nlohmann_json::nlohmann_json)
target_precompile_headers(
  squall_test_main PRIVATE <algorithm> <chrono> <filesystem> <fstream> <future> <random> <ranges> <regex> <span> <thread>
  <fmt/format.h> <nlohmann/json.hpp> <gmock/gmock.h> <gtest/gtest.h> <rapidcheck.h>)

add_subdirectory(history)
add_subdirectory(raft)
add_subdirectory(checker)
add_subdirectory(workloads)
add_subdirectory(nemesis)
add_subdirectory(harness)
add_subdirectory(fuzz)
add_subdirectory(docs)
add_subdirectory(layout)
add_subdirectory(package)
add_subdirectory(scripts)
add_dependencies(system_tests squall raft-node squall-runner)
