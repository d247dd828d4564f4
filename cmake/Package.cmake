# What cpack makes: a .deb of all that `cmake --install` copies, and a tarball of the sources. The tarball holds the
# bundled report page and the version, so that building it needs neither Node.js nor git nor a network.

set(CPACK_PACKAGE_CONTACT "The Squall maintainers")
set(CPACK_PACKAGE_DESCRIPTION_FILE ${PROJECT_SOURCE_DIR}/cmake/description.txt)
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_THREADS 0)

set(CPACK_GENERATOR DEB)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE zstd)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
# The programs' libraries are looked up; whoever links squall::raft needs the headers of fmt and nlohmann/json, too,
# and OpenSSL if it was built with TLS.
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "libfmt-dev, nlohmann-json3-dev")
get_target_property(squall_net_needs squall_raft_net squall_needs)
if(squall_net_needs MATCHES OpenSSL)
  string(APPEND CPACK_DEBIAN_PACKAGE_DEPENDS ", libssl-dev")
endif()
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "python3, git, cmake, ninja-build")

# The sources are a component that is installed only when it is asked for.
install(CODE "set(copied_from ${PROJECT_SOURCE_DIR})" COMPONENT source EXCLUDE_FROM_ALL)
install(CODE "set(npm_status ${PROJECT_BINARY_DIR}/harness/verdict/report/web/npm.status)" COMPONENT source EXCLUDE_FROM_ALL)
install(SCRIPT cmake/CopySources.cmake COMPONENT source EXCLUDE_FROM_ALL)
get_target_property(page squall_report_web SOURCES)
install(FILES ${page} DESTINATION harness/verdict/report/web COMPONENT source EXCLUDE_FROM_ALL)
set(CPACK_SOURCE_GENERATOR TGZ)
set(CPACK_SOURCE_PACKAGE_FILE_NAME squall-${PROJECT_VERSION})
set(CPACK_SOURCE_INSTALLED_DIRECTORIES "")
set(CPACK_SOURCE_INSTALL_CMAKE_PROJECTS "${PROJECT_BINARY_DIR};squall;source;/")

include(CPack)
