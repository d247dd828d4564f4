squall_test(
  simulator_tests
  SOURCES any_plan.cpp checked_plans.cpp smaller_plans.cpp whole_cluster_test.cpp
  DEPS squall_harness_shrink squall_harness_sim)

# For the build under sanitizers, by its label, and for the one that users have.
squall_test(
  property_tests
  SOURCES byte_identity_test.cpp
  DEPS squall_harness_report squall_harness_sim fmt::fmt)
target_compile_definitions(property_tests PRIVATE GOLDEN_DIRECTORY="${CMAKE_CURRENT_SOURCE_DIR}/golden")
# Every CI run checks these in both builds, which shows that they simulate alike.
squall_test_properties(property_tests ^ByteIdentity LABELS digests)
add_dependencies(harness_tests property_tests)
