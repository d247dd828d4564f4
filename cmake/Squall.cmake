# What every target of the project shares: language level, warnings, sanitizers, third-party packages,
# and the functions that the folders use to declare libraries and programs.

set(squall_compiler "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
   OR (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "Squall needs GCC 16 or Clang 22, but ${CMAKE_CXX_COMPILER} is ${squall_compiler}. "
                      "Name a newer compiler with CXX, and configure in an empty build directory.")
endif()

# These hold in this folder and below; a project that takes Squall in keeps its own. The installed headers need only
# C++20, because programs written against earlier releases use that.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
# A unity build compiles each target as one unit, because most of the time goes into templates that every file repeats.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo)
  endif()
  find_program(CCACHE_PROGRAM ccache)
  if(CCACHE_PROGRAM)
    set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE_PROGRAM})
  endif()
  # g++ and clang emit the same code about 4 % faster with this allocator. Only the compiler gets it, because the build
  # also starts test programs, and sanitizers bring their own.
  find_library(SQUALL_COMPILER_ALLOCATOR libmimalloc.so DOC "Allocator that is preloaded into the compiler, or OFF")
  if(SQUALL_COMPILER_ALLOCATOR AND EXISTS "${SQUALL_COMPILER_ALLOCATOR}"
     AND CMAKE_CXX_COMPILER_ID MATCHES "^(GNU|Clang)$" AND NOT CMAKE_CROSSCOMPILING)
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER env LD_PRELOAD=${SQUALL_COMPILER_ALLOCATOR} MIMALLOC_LARGE_OS_PAGES=1)
  endif()
  include(CompileJobs)
  squall_limit_compile_jobs()
  # Fewer garbage collections shorten g++'s run. The largest units need more memory than this threshold anyway.
  add_compile_options($<$<AND:$<CXX_COMPILER_ID:GNU>,$<CONFIG:Release>>:--param=ggc-min-heapsize=500000>)
endif()

find_package(Threads REQUIRED)
# A libstdc++ that was configured for an old glibc, such as conda-forge's, times every wait by the system clock. A step
# of that clock would then delay Raft's timers.
include(CheckCXXSymbolExists)
check_cxx_symbol_exists(pthread_cond_clockwait pthread.h SQUALL_HAS_MONOTONIC_WAIT)
if(SQUALL_HAS_MONOTONIC_WAIT)
  add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
endif()
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
if(SQUALL_HARNESS)
  find_package(CLI11 REQUIRED)
  find_package(ZLIB REQUIRED)
  find_package(SQLite3 REQUIRED)
  find_package(tomlplusplus REQUIRED)
  # Boost.System is header-only, and its empty library is gone since 1.89.
  find_package(Boost REQUIRED COMPONENTS filesystem)
else()
  find_package(Boost REQUIRED)
endif()

# With the compilers that CI has, warnings are errors. What others warn about must not keep anybody from building.
set(squall_warning_flags ${SQUALL_WARNING_FLAGS})
if(NOT squall_compiler MATCHES "^(GNU 16|Clang 22)[.]")
  list(REMOVE_ITEM squall_warning_flags -Werror)
endif()

add_library(squall_options INTERFACE)
target_include_directories(squall_options INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_features(squall_options INTERFACE cxx_std_20)
if(PROJECT_IS_TOP_LEVEL)
  # Whoever links a library gets them for its own files, too, so a project that takes Squall in must not have them.
  target_compile_options(
    squall_options
    INTERFACE -Wall
              -Wextra
              -Wno-missing-field-initializers
              -Wpedantic
              -Wshadow
              -Wconversion
              -Wsign-conversion
              -Wnon-virtual-dtor
              -Woverloaded-virtual
              -Wcast-align
              -Wformat=2
              -Wimplicit-fallthrough
              -Wswitch-enum
              $<$<CXX_COMPILER_ID:GNU>:-Wduplicated-cond>
              $<$<CXX_COMPILER_ID:GNU>:-Wlogical-op>
              $<$<CXX_COMPILER_ID:GNU>:-Wuseless-cast>
              $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>
              ${squall_warning_flags})
  if(CMAKE_UNITY_BUILD)
    # The file that a pimpl belongs to is not the one that the compiler was given, and what one file calls its own is
    # seen by the next.
    target_compile_options(squall_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
                                                    $<$<CXX_COMPILER_ID:Clang>:-Wno-shadow>)
  endif()
endif()
if(SQUALL_ZOO)
  target_compile_definitions(squall_options INTERFACE SQUALL_ZOO=1)
endif()
if(SQUALL_SANITIZE)
  # AddressSanitizer notices null pointers anyway, and x86 reads at any address. Without these checks of every access,
  # compiling takes a quarter less.
  add_compile_options(-fsanitize=${SQUALL_SANITIZE} -fno-sanitize=null,alignment,object-size,vptr
                      -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${SQUALL_SANITIZE})
  if(SQUALL_SANITIZE MATCHES "^address" AND CMAKE_BUILD_TYPE STREQUAL "Debug"
     AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    set(squall_clang_asan_debug ON)
    # The same checks compile faster as calls, and this build takes longer than its tests.
    add_compile_options(-fsanitize-address-outline-instrumentation)
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # What sanitizers add to the code makes g++ guess wrong; the other builds have this warning.
    target_compile_options(squall_options INTERFACE -Wno-maybe-uninitialized)
  endif()
endif()
# Sanitized and unoptimized programs are large, and lld links them faster.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND (SQUALL_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL "Quick"))
  find_program(SQUALL_LLD NAMES ld.lld-22 ld.lld)
  if(SQUALL_LLD)
    add_link_options(--ld-path=${SQUALL_LLD})
  endif()
endif()

if(SQUALL_HARNESS)
  # Everything that `squall` needs at run time. scripts/squall builds this target.
  add_custom_target(squall_programs)
endif()

# Release builds spend compile time only where it pays. The Raft, the simulator and the checkers get the build's -O2.
# WARM code runs for each message or operation of a real run, and COLD code a few times per run.
set(squall_WARM_flag -O1)
set(squall_COLD_flag -Og)
function(squall_optimize name level)
  target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:${squall_${level}_flag}>)
endfunction()

include(QuickUnits)

function(squall_join_unit name unit level)
  if(NOT TARGET ${unit})
    add_library(${unit} STATIC)
    set_target_properties(${unit} PROPERTIES squall_level ${level})
    if(unit IN_LIST squall_quick_optimized)
      target_compile_options(${unit} PRIVATE -O1)
    endif()
  endif()
  get_target_property(unit_level ${unit} squall_level)
  if(NOT level STREQUAL unit_level AND NOT CMAKE_BUILD_TYPE STREQUAL "Quick")
    message(FATAL_ERROR "${name} must be WARM or COLD like the other libraries of ${unit}")
  endif()
  add_library(${name} INTERFACE)
  target_link_libraries(${name} INTERFACE ${unit})
  set_target_properties(${name} PROPERTIES squall_unit ${unit})
endfunction()

# squall_compiled_target(OUT LIBRARY): the target that compiles the library's sources.
function(squall_compiled_target out library)
  get_target_property(unit ${library} squall_unit)
  if(unit)
    set(library ${unit})
  endif()
  set(${out} ${library} PARENT_SCOPE)
endfunction()

# squall_objects(OUT LIBRARY...): their object files. The linker keeps the first copy of each template instance, so a
# program lists the objects of its most optimized libraries first.
function(squall_objects out)
  set(objects)
  foreach(library IN LISTS ARGN)
    squall_compiled_target(target ${library})
    if(NOT CMAKE_BUILD_TYPE STREQUAL "Quick" OR target IN_LIST squall_quick_optimized)
      list(APPEND objects $<TARGET_OBJECTS:${target}>)
    endif()
  endforeach()
  list(REMOVE_DUPLICATES objects)
  set(${out} ${objects} PARENT_SCOPE)
endfunction()

# squall_library(NAME [WARM|COLD] [UNIT unit] SOURCES a.cpp... DEPS other... THIRD_PARTY pkg::target...
#                [INSTALL part [INTERNAL a.hpp...]])
# With INSTALL, other projects get the library and its folder's headers as a piece of squall::PART. INTERNAL names the
# headers that only its sources include.
# A unity build compiles the libraries of one UNIT together, so that they instantiate their templates once. NAME is then
# an interface to the library squall_unit_UNIT.
function(squall_library name)
  cmake_parse_arguments(arg "WARM;COLD" "INSTALL;UNIT" "SOURCES;DEPS;THIRD_PARTY;INTERNAL" ${ARGN})
  squall_quick_unit(arg_UNIT ${name} "${arg_UNIT}")
  if(arg_UNIT AND CMAKE_UNITY_BUILD)
    squall_join_unit(${name} squall_unit_${arg_UNIT} "${arg_WARM}-${arg_COLD}")
    set(name squall_unit_${arg_UNIT})
  else()
    add_library(${name} STATIC)
  endif()
  target_sources(${name} PRIVATE ${arg_SOURCES})
  target_compile_features(${name} PUBLIC cxx_std_20)
  target_link_libraries(${name} PUBLIC $<BUILD_INTERFACE:squall_options> ${arg_DEPS})
  foreach(package IN LISTS arg_THIRD_PARTY)
    get_target_property(kind ${package} TYPE)
    if(kind STREQUAL "INTERFACE_LIBRARY")
      # Headers that only the sources include: who links the installed library does not need them.
      set(package $<BUILD_INTERFACE:${package}>)
    endif()
    target_link_libraries(${name} PRIVATE ${package})
  endforeach()
  if(NOT PROJECT_IS_TOP_LEVEL)
    # What the flags of a project that takes Squall in say about these sources is of no use to its people.
    target_compile_options(${name} PRIVATE -w)
  endif()
  foreach(level WARM COLD)
    if(arg_${level})
      squall_optimize(${name} ${level})
    endif()
  endforeach()
  if(arg_INSTALL)
    set_target_properties(${name} PROPERTIES squall_needs "${arg_DEPS};${arg_THIRD_PARTY}")
    squall_offer(${name} ${arg_INSTALL} "${arg_INTERNAL}")
  endif()
endfunction()

# squall_program(NAME SOURCES main.cpp DEPS lib... [HOT lib...]): one that users get. They all stand in one folder, where
# they find each other.
function(squall_program name)
  cmake_parse_arguments(arg "" "" "SOURCES;DEPS;HOT" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  squall_objects(hot ${arg_HOT})
  target_link_libraries(${name} PRIVATE ${hot} ${arg_DEPS})
  squall_optimize(${name} WARM)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  if(SQUALL_INSTALL)
    install(TARGETS ${name} RUNTIME)
    add_dependencies(installation ${name})
  endif()
endfunction()
