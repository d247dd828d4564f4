# The page's program and style sheet as a C++ source: npm fetches what the lock file names, esbuild
# bundles it, embed.js writes it. Everything happens in the build directory.
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/web_bundle.cpp)
  # These sources are a tarball, which brings the result along.
  squall_library(squall_report_web SOURCES ${CMAKE_CURRENT_SOURCE_DIR}/web_bundle.cpp)
  return()
endif()

set(sources
    src/address.js
    src/charts.js
    src/counterexample.js
    src/coverage.js
    src/cycle.js
    src/dom.js
    src/faults.js
    src/findings.js
    src/lanes.js
    src/linearization.js
    src/main.js
    src/model.js
    src/moment.js
    src/nodes.js
    src/one_key.js
    src/pointer.js
    src/points.js
    src/print.js
    src/quotes.js
    src/report.css
    src/reproduce.js
    src/sequence.js
    src/story.js
    src/timeline.js
    src/view.js
    src/words.js)
set(work ${CMAKE_CURRENT_BINARY_DIR})
set(web_bundle ${work}/web_bundle.cpp)

add_custom_command(
  OUTPUT ${work}/npm.status
  COMMAND ${CMAKE_COMMAND} -P ${CMAKE_CURRENT_SOURCE_DIR}/fetch.cmake
  DEPENDS fetch.cmake package.json package-lock.json
  WORKING_DIRECTORY ${work}
  COMMENT "npm ci for report.html"
  VERBATIM)

add_custom_command(
  OUTPUT ${web_bundle}
  COMMAND ${CMAKE_COMMAND} -P ${CMAKE_CURRENT_SOURCE_DIR}/bundle.cmake
  DEPENDS ${work}/npm.status ${sources} bundle.cmake embed.js empty_bundle.cpp tsconfig.json
  WORKING_DIRECTORY ${work}
  COMMENT "Bundling report.html"
  VERBATIM)

# A custom command's output is known only to its own folder, so the library is made here.
squall_library(squall_report_web SOURCES ${web_bundle})
