# This is no part of squall_harness, so that squall-runner does not link RE2.
squall_library(
  squall_harness_pattern WARM UNIT systems
  SOURCES ecmascript.cpp pattern.cpp
  DEPS squall_history
  THIRD_PARTY fmt::fmt)
include(LinkRe2)
squall_link_re2(squall_harness_pattern)
