foreach(case Installed Testing Debian Binaries Fetched Tarball Page)
  string(TOLOWER ${case} name)
  add_test(NAME package.${name}
           COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/package_test.py ${PROJECT_SOURCE_DIR}
                   ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR}/work ${case})
  # Of the build that users have. They compile, so the timeout is long.
  set_tests_properties(package.${name} PROPERTIES LABELS package TIMEOUT 3000)
endforeach()
# It then finds its consumer in ccache.
set_tests_properties(package.debian PROPERTIES DEPENDS package.installed)
add_dependencies(package_tests installation)
