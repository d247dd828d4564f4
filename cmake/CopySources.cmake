# Run at install time: copies what git knows of the folder `copied_from` to the place of installation, and notes the
# commit for cmake/WriteVersion.cmake.
if(NOT EXISTS ${copied_from}/.git)
  message(FATAL_ERROR "${copied_from} is not a git checkout, so it is not known which files are sources; make the "
                      "tarball in a clone")
endif()
file(READ ${npm_status} problem)
if(problem)
  message(FATAL_ERROR "The tarball must contain the bundled report page, but ${problem}")
endif()
set(copied_to $ENV{DESTDIR}${CMAKE_INSTALL_PREFIX})
file(MAKE_DIRECTORY ${copied_to})
execute_process(
  COMMAND git -C ${copied_from} ls-files -z
  COMMAND tar -C ${copied_from} --null --files-from - --create
  COMMAND tar -C ${copied_to} --extract COMMAND_ERROR_IS_FATAL ANY)
execute_process(
  COMMAND git -C ${copied_from} describe --always --dirty --abbrev=10
  OUTPUT_FILE ${copied_to}/cmake/commit.txt COMMAND_ERROR_IS_FATAL ANY)
