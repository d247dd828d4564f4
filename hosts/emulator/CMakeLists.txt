# The library that turns an unchanged program into a node of the simulator. Squall finds it beside its own program.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  return()
endif()

find_file(SQUALL_CALLS_HEADER asm/unistd_64.h PATHS ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES} REQUIRED)
file(STRINGS ${SQUALL_CALLS_HEADER} calls REGEX "^#define __NR_")
list(TRANSFORM calls REPLACE "#define __NR_([a-z0-9_]+) ([0-9]+)" "case \\2: return \"\\1\"@end@\n")
list(JOIN calls "" calls)
set(end ";")
file(CONFIGURE OUTPUT call_names.inc CONTENT "${calls}" @ONLY)

# entry.cpp comes last, because its constructor needs the objects of all other files.
add_library(squall_emulator SHARED
  calls.cpp channel.cpp clocks.cpp copies.cpp descriptors.cpp disk.cpp files.cpp heap.cpp json.cpp paths.cpp
  process.cpp scheduler.cpp signals.cpp socket_calls.cpp sockets.cpp stack.cpp waiting.cpp
  ${PROJECT_SOURCE_DIR}/harness/drivers/process/clock_shim/shim_vdso.cpp entry.cpp)
target_include_directories(squall_emulator PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(squall_emulator PRIVATE squall_options squall::host ${CMAKE_DL_LIBS})
# It runs on the program's stacks, and switches between them.
target_compile_options(squall_emulator PRIVATE -fno-exceptions -fvisibility=hidden -U_FORTIFY_SOURCE -fno-sanitize=all
                                               -fno-stack-protector -fcf-protection=none $<$<CONFIG:Quick>:-O1>)
# It has a private C++ library and heap; see heap.cpp.
target_link_options(squall_emulator PRIVATE -fno-sanitize=all -static-libstdc++ -static-libgcc
                    LINKER:--exclude-libs,ALL,--as-needed,-z,defs,-z,muldefs,-z,now,-z,initfirst,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map
                    LINKER:--wrap=malloc,--wrap=realloc,--wrap=free,--wrap=__cxa_atexit)
set_target_properties(squall_emulator PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
# The quick build saves most of this library's compile time with one unit, which CMake links first. The two files that
# replace functions of the C library stay separate, so that only the linker decides which definition a call gets.
set_source_files_properties(heap.cpp entry.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
if(NOT CMAKE_BUILD_TYPE STREQUAL "Quick")
  set_target_properties(squall_emulator PROPERTIES UNITY_BUILD OFF)
endif()
add_dependencies(squall_node_support squall_emulator)
if(SQUALL_INSTALL)
  install(TARGETS squall_emulator LIBRARY DESTINATION lib/squall)
  add_dependencies(installation squall_emulator)
endif()
