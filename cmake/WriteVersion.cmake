# Run at build time: writes version.cpp with `git describe`, only when it changed. A tarball has it in a file.
if(EXISTS ${SOURCE_DIR}/cmake/commit.txt)
  file(STRINGS ${SOURCE_DIR}/cmake/commit.txt commit)
else()
  execute_process(
    COMMAND git describe --always --dirty --abbrev=10
    WORKING_DIRECTORY ${SOURCE_DIR}
    OUTPUT_VARIABLE commit
    OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(NOT commit)
  set(commit "no-git")
endif()
set(content
    "#include \"harness/jobs/experiment/version.hpp\"\n\nnamespace squall::harness::experiment {\n\nconst char* version() { return \"${VERSION}+${commit}\"; }\n\n}  // namespace squall::harness::experiment\n"
)
if(EXISTS ${OUTPUT})
  file(READ ${OUTPUT} before)
endif()
if(NOT "${before}" STREQUAL "${content}")
  file(WRITE ${OUTPUT} "${content}")
endif()
