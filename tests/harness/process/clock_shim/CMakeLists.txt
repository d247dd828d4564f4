add_executable(squall_clock_probe clock_probe.cpp)
target_link_libraries(squall_clock_probe PRIVATE squall_options Threads::Threads ${CMAKE_DL_LIBS})
# No sanitizer links statically.
add_executable(squall_static_program static_program.cpp)
target_compile_features(squall_static_program PRIVATE cxx_std_20)
target_compile_options(squall_static_program PRIVATE -fno-sanitize=all)
target_link_options(squall_static_program PRIVATE -static -fno-sanitize=all)

squall_test(
  run_unit_tests
  SOURCES clock_arithmetic_test.cpp)

squall_test(
  harness_process_tests
  SOURCES clock_shim_test.cpp other_programs_test.cpp
  DEPS squall_harness_process fmt::fmt)
target_compile_definitions(
  harness_process_tests
  PRIVATE CLOCK_SHIM="$<TARGET_FILE:squall_clock>" CLOCK_PROBE="$<TARGET_FILE:squall_clock_probe>"
          STATIC_PROGRAM="$<TARGET_FILE:squall_static_program>"
          ETCD="${PROJECT_SOURCE_DIR}/build/peers/etcd-server/usr/bin/etcd")
add_dependencies(harness_process_tests squall_clock squall_clock_probe squall_static_program)

add_executable(clock_shim_bench ${PROJECT_SOURCE_DIR}/tests/bench/clock_shim_bench.cpp)
add_dependencies(benchmarks clock_shim_bench)
target_link_libraries(clock_shim_bench PRIVATE squall_harness_process fmt::fmt)
target_compile_definitions(
  clock_shim_bench PRIVATE CLOCK_SHIM="$<TARGET_FILE:squall_clock>"
                           CLOCK_PROBE="$<TARGET_FILE:squall_clock_probe>")
set_target_properties(clock_shim_bench PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_dependencies(clock_shim_bench squall_clock squall_clock_probe)
