# The simulator calls these for every message, so they share its unit.
squall_library(
  squall_harness_messages UNIT simulator
  SOURCES message_log.cpp neutral_message.cpp
  DEPS squall_harness squall_raft squall_checker
  THIRD_PARTY fmt::fmt)
