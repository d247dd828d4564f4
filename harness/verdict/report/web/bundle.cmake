# Run at build time in the build directory, after fetch.cmake: writes web_bundle.cpp. Missing packages give an empty
# bundle, whereas an error in our own sources fails the build.
set(here ${CMAKE_CURRENT_LIST_DIR})
file(READ npm.status problem)
if(problem)
  file(COPY_FILE ${here}/empty_bundle.cpp web_bundle.cpp)
  return()
endif()
execute_process(COMMAND ${CMAKE_COMMAND} -E copy_directory ${here}/src src COMMAND_ERROR_IS_FATAL ANY)
file(COPY_FILE ${here}/tsconfig.json tsconfig.json)
execute_process(COMMAND node_modules/.bin/esbuild src/main.js --bundle --minify --format=iife --target=es2020
                        --log-level=warning --legal-comments=inline --outfile=bundle.js COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND node ${here}/embed.js bundle.js bundle.css web_bundle.cpp COMMAND_ERROR_IS_FATAL ANY)
