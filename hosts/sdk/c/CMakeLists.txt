# The installed squallConfig.cmake also includes this file.
if(NOT TARGET squall::host)
  add_library(squall::host INTERFACE IMPORTED GLOBAL)
  target_include_directories(squall::host INTERFACE ${CMAKE_CURRENT_LIST_DIR})
endif()
