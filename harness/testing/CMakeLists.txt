# cmake/Testing.cmake offers it as squall::testing. No program links it.
squall_library(
  squall_harness_testing WARM
  SOURCES machine_checks.cpp machine_simulator.cpp observed_replicas.cpp replay.cpp state_machine_test.cpp texts.cpp
  DEPS squall_harness_campaign squall_harness_sim squall_raft_server
  THIRD_PARTY fmt::fmt)
