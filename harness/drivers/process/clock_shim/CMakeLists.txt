# Preloaded into nodes, so it needs nothing but the C library, and no sanitizer: the program's own
# runtime would have to be loaded before it.
add_library(squall_clock SHARED shim_futex.cpp shim_locks.cpp shim_reads.cpp shim_sleeps.cpp
                                shim_state.cpp shim_timers.cpp shim_vdso.cpp)
target_link_libraries(squall_clock PRIVATE squall_options ${CMAKE_DL_LIBS})
target_compile_options(squall_clock PRIVATE -fno-exceptions -fno-rtti -fvisibility=default
                                            -U_FORTIFY_SOURCE -fno-sanitize=all
                                            # Its hooks run on the stacks and threads of Go, too.
                                            -fno-stack-protector)
# It runs inside the tested program, which must not get slower or need more stack in the quick build.
target_compile_options(squall_clock PRIVATE $<$<CONFIG:Quick>:-O2>)
target_link_options(squall_clock PRIVATE -fno-sanitize=all -Wl,--as-needed -Wl,-z,defs)
set_target_properties(squall_clock PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(SQUALL_INSTALL)
  install(TARGETS squall_clock LIBRARY DESTINATION lib/squall)
  add_dependencies(installation squall_clock)
endif()
