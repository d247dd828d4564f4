squall_library(
  squall_nemesis WARM UNIT faults
  SOURCES active_faults.cpp
          armed_triggers.cpp
          bandwidth.cpp
          catch_up.cpp
          clock.cpp
          corrupt.cpp
          disk.cpp
          disk_effect.cpp
          episodes.cpp
          host_faults.cpp
          jitter.cpp
          kill.cpp
          link_fate.cpp
          member.cpp
          member_words.cpp
          message.cpp
          message_purpose.cpp
          mistake.cpp
          operator.cpp
          packet.cpp
          partition.cpp
          pause.cpp
          power.cpp
          ramp.cpp
          registry.cpp
          replacement.cpp
          restart.cpp
          targets.cpp
          timetable.cpp
          topology.cpp
          transfer.cpp
          trigger.cpp
          user_fault.cpp
  DEPS squall_history
  THIRD_PARTY fmt::fmt)
