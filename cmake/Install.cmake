# What other projects get of Squall: the parts squall::raft, squall::checker and squall::history, whether they find an
# installation (find_package, pkg-config) or take the sources in (FetchContent), and the files that `cmake --install`
# copies. cmake/Testing.cmake adds squall::testing, and cmake/Package.cmake makes packages of the same files.
#
# The programs find lib/squall and share/squall from their own place (harness/support/os/own_program.cpp), so that an
# installation can be moved.

if(SQUALL_INSTALL)
  include(GNUInstallDirs)
  set(squall_headers ${CMAKE_INSTALL_INCLUDEDIR}/squall)
  # Builds all that is going to be copied, and no tests.
  add_custom_target(installation)
endif()

# squall_offer(LIBRARY PART INTERNAL): makes the library a piece of squall::PART. Its folder's headers are installed
# with it, without those in INTERNAL, and with those of folders below it that have no library of their own.
function(squall_offer library part internal)
  set_property(GLOBAL APPEND PROPERTY squall_parts ${part})
  set_property(GLOBAL APPEND PROPERTY squall_part_${part} ${library})
  set_target_properties(${library} PROPERTIES squall_part ${part})
  if(NOT SQUALL_INSTALL)
    # Who takes the sources in builds only what is linked.
    set_target_properties(${library} PROPERTIES EXCLUDE_FROM_ALL ON)
    return()
  endif()

  target_include_directories(${library} INTERFACE $<INSTALL_INTERFACE:${squall_headers}>)
  if(SQUALL_ZOO)
    # The headers must mean what they meant when the library was built.
    target_compile_definitions(${library} INTERFACE $<INSTALL_INTERFACE:SQUALL_ZOO=1>)
  endif()
  install(TARGETS ${library} EXPORT squall ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
  add_dependencies(installation ${library})

  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  file(GLOB other_libraries RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt)
  set(left_out)
  foreach(file IN LISTS internal other_libraries)
    string(REPLACE "/CMakeLists.txt" "" file ${file})
    list(APPEND left_out PATTERN ${folder}/${file} EXCLUDE)
  endforeach()
  install(DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/ DESTINATION ${squall_headers}/${folder}
          FILES_MATCHING PATTERN *.hpp ${left_out})
endfunction()

# After all libraries are declared: makes the targets that other projects link.
function(squall_define_parts)
  get_property(parts GLOBAL PROPERTY squall_parts)
  list(REMOVE_DUPLICATES parts)
  set_property(GLOBAL PROPERTY squall_parts ${parts})
  foreach(part IN LISTS parts)
    get_property(libraries GLOBAL PROPERTY squall_part_${part})
    add_library(squall_part_${part} INTERFACE)
    add_library(squall::${part} ALIAS squall_part_${part})
    set_target_properties(squall_part_${part} PROPERTIES EXPORT_NAME ${part})
    target_link_libraries(squall_part_${part} INTERFACE ${libraries})
  endforeach()
endfunction()

# Sets RESULT to linker flags that name the system's OpenSSL by its sonames. No installed header includes OpenSSL, so
# these spare a consumer the development package. Empty for a static or private OpenSSL, or none.
function(squall_openssl_runtime result)
  set(${result} "" PARENT_SCOPE)
  set(flags)
  foreach(library IN ITEMS ${OPENSSL_SSL_LIBRARY} ${OPENSSL_CRYPTO_LIBRARY})
    cmake_path(GET library PARENT_PATH directory)
    file(REAL_PATH ${library} library)
    if(NOT directory IN_LIST CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES
       OR NOT library MATCHES "/(lib[a-z]+[.]so[.](1[.]1|[0-9]+))[^/]*$")
      return()
    endif()
    list(APPEND flags -l:${CMAKE_MATCH_1})
  endforeach()
  set(${result} "${flags}" PARENT_SCOPE)
endfunction()

# Writes squall-PART.pc. Only static libraries are installed, so that it names everything they need.
function(squall_write_pkg_config part)
  get_property(libraries GLOBAL PROPERTY squall_part_${part})
  set(link)
  set(requires)
  foreach(library IN LISTS libraries)
    # The linker looks for what a library needs in those after it; they are declared the other way round.
    list(PREPEND link -l${library})
    get_target_property(needs ${library} squall_needs)
    foreach(need IN LISTS needs)
      set(need_part)
      if(need MATCHES "^squall_")
        get_target_property(need_part ${need} squall_part)
      elseif(need STREQUAL "fmt::fmt")
        list(APPEND requires fmt)
      elseif(need STREQUAL "OpenSSL::SSL")
        squall_openssl_runtime(openssl)
        list(APPEND link ${openssl})
        if(NOT openssl)
          list(APPEND requires libssl libcrypto)
        endif()
      endif()
      if(need_part AND NOT need_part STREQUAL part)
        list(APPEND requires squall-${need_part})
      endif()
    endforeach()
  endforeach()
  list(REMOVE_DUPLICATES requires)
  list(JOIN requires ", " requires)
  list(JOIN link " " link)
  set(definitions)
  if(SQUALL_ZOO)
    set(definitions " -DSQUALL_ZOO=1")
  endif()
  set(directory ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
  cmake_path(RELATIVE_PATH CMAKE_INSTALL_PREFIX BASE_DIRECTORY ${CMAKE_INSTALL_PREFIX}/${directory}
             OUTPUT_VARIABLE prefix)
  configure_file(${PROJECT_SOURCE_DIR}/cmake/part.pc.in ${PROJECT_BINARY_DIR}/squall-${part}.pc @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/squall-${part}.pc DESTINATION ${directory})
endfunction()

# After squall_define_parts: what find_package and pkg-config read, the suites, examples and documentation.
function(squall_install_package)
  include(CMakePackageConfigHelpers)
  get_property(squall_parts GLOBAL PROPERTY squall_parts)
  set(directory ${CMAKE_INSTALL_LIBDIR}/cmake/squall)
  get_target_property(squall_net_needs squall_raft_net squall_needs)
  squall_openssl_runtime(squall_openssl_flags)
  configure_package_config_file(${PROJECT_SOURCE_DIR}/cmake/squallConfig.cmake.in
                                ${PROJECT_BINARY_DIR}/squallConfig.cmake INSTALL_DESTINATION ${directory})
  # A program written for an earlier minor version still compiles.
  write_basic_package_version_file(${PROJECT_BINARY_DIR}/squallConfigVersion.cmake COMPATIBILITY SameMajorVersion)
  install(FILES ${PROJECT_BINARY_DIR}/squallConfig.cmake ${PROJECT_BINARY_DIR}/squallConfigVersion.cmake
          DESTINATION ${directory})
  foreach(part IN LISTS squall_parts)
    install(TARGETS squall_part_${part} EXPORT squall)
    squall_write_pkg_config(${part})
  endforeach()
  install(EXPORT squall NAMESPACE squall:: FILE squallTargets.cmake DESTINATION ${directory})

  install(FILES README.md CHANGELOG.md CONTRIBUTING.md LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR})
  install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR})
  set(sources_only USE_SOURCE_PERMISSIONS REGEX "/(__pycache__|target|Cargo[.]lock)$" EXCLUDE)
  install(DIRECTORY hosts DESTINATION share/squall USE_SOURCE_PERMISSIONS REGEX "/(__pycache__|target)$" EXCLUDE)
  if(SQUALL_HARNESS)
    install(DIRECTORY scripts/suites scripts/examples DESTINATION share/squall ${sources_only})
    install(DIRECTORY harness/systems DESTINATION share/squall FILES_MATCHING PATTERN *.toml PATTERN *.py
            PATTERN packages.txt REGEX "/systems/[a-z_]+$" EXCLUDE)
  endif()
  install(DIRECTORY raft/api/examples/ DESTINATION share/squall/examples FILES_MATCHING PATTERN *.cpp)
  # The examples' own headers are no part of the API. A compiler finds them here, relative to the including file.
  install(DIRECTORY raft/api/examples DESTINATION share/squall/examples/raft/api FILES_MATCHING PATTERN *.hpp)
endfunction()
