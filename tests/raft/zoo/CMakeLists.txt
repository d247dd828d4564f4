squall_test(raft_unit_tests SOURCES catalogue_test.cpp DEPS squall_raft)

# The test below needs the separate libraries that users get.
if(CMAKE_BUILD_TYPE STREQUAL "Quick")
  return()
endif()

# The Raft once more, without the zoo, to look whether anything of it is left.
set(without_zoo)
foreach(library squall_raft squall_raft_server squall_raft_storage)
  get_target_property(sources ${library} SOURCES)
  get_target_property(directory ${library} SOURCE_DIR)
  foreach(source ${sources})
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${directory} NORMALIZE)
    list(APPEND without_zoo ${source})
  endforeach()
endforeach()
# Where --bug is read.
list(APPEND without_zoo ${PROJECT_SOURCE_DIR}/raft/node/options.cpp)
list(REMOVE_DUPLICATES without_zoo)
add_library(raft_without_zoo STATIC ${without_zoo})
target_link_libraries(raft_without_zoo PRIVATE squall_options fmt::fmt Boost::headers CLI11::CLI11)
target_compile_options(raft_without_zoo PRIVATE -USQUALL_ZOO -O2)

add_test(NAME raft.zoo.symbols
         COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/symbols_test.py
                 $<TARGET_FILE:squall_raft> $<TARGET_FILE:raft_without_zoo> $<BOOL:${SQUALL_ZOO}>
                 ${PROJECT_SOURCE_DIR}/raft/zoo/catalogue.hpp $<TARGET_FILE:raft-node>)
# Of the programs that users get; sanitizers would find nothing more.
set_tests_properties(raft.zoo.symbols PROPERTIES LABELS package)
add_dependencies(package_tests raft_without_zoo raft-node)
