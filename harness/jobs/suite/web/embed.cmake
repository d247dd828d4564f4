# Writes the style sheet and the program of the page of all runs as a C++ source: cmake -D FOLDER=... -D OUT=... -P
# embed.cmake
file(READ ${FOLDER}/runs.css style)
file(READ ${FOLDER}/runs.js program)
file(WRITE ${OUT}.new "// Written by harness/jobs/suite/web/embed.cmake.
#include \"harness/jobs/suite/runs_web.hpp\"

namespace squall::harness::suite {

std::string_view runs_style() {
    return R\"page(${style})page\";
}

std::string_view runs_program() {
    return R\"page(${program})page\";
}

}  // namespace squall::harness::suite
")
file(RENAME ${OUT}.new ${OUT})
