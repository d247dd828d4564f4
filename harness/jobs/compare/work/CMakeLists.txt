squall_library(
  squall_harness_compare_work COLD UNIT commands
  SOURCES bisect.cpp
          build.cpp
          build_progress.cpp
          confirm.cpp
          counter_file.cpp
          course.cpp
          faults.cpp
          host_coverage.cpp
          instrument.cpp
          judged.cpp
          losses.cpp
          object_reuse.cpp
          options.cpp
          patch_file.cpp
          processes.cpp
          real_plans.cpp
          runner.cpp
          sampled_sides.cpp
          scratch.cpp
          session.cpp
          shrink.cpp
          sides.cpp
          simulated.cpp
          trees.cpp
          user_checkout.cpp
          user_sides.cpp
  DEPS squall_harness_compare squall_harness_campaign
  THIRD_PARTY fmt::fmt Boost::filesystem nlohmann_json::nlohmann_json)
