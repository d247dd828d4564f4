# The real-time driver and the cluster of real processes. Talks to nodes over the wire only.
squall_library(
  squall_harness_process WARM
  SOURCES addresses.cpp
          carried_messages.cpp
          child.cpp
          clock_control.cpp
          clock_support.cpp
          client_connection.cpp
          courier.cpp
          cpu_waits.cpp
          fault_injector.cpp
          find_program.cpp
          http_connection.cpp
          http_transport.cpp
          leader_claims.cpp
          link_proxy.cpp
          link_queue.cpp
          link_thread.cpp
          live_judging.cpp
          lock_session.cpp
          lock_transport.cpp
          members_operator.cpp
          log_tail.cpp
          network_cable.cpp
          node_disks.cpp
          node_logs.cpp
          node_network.cpp
          node_process.cpp
          own_program.cpp
          packet_port.cpp
          packet_switch.cpp
          preload.cpp
          process_cluster.cpp
          program_transport.cpp
          real_time_driver.cpp
          reaper.cpp
          redis_connection.cpp
          run_follower.cpp
          run_processes.cpp
          service_clients.cpp
          service_members.cpp
          service_logs.cpp
          service_network.cpp
          service_start.cpp
          service_wiring.cpp
          socket_wiring.cpp
          sparse_files.cpp
          status_poller.cpp
          stdio_node.cpp
          stdio_pipes.cpp
          stdio_wiring.cpp
          thread_times.cpp
          trace_follower.cpp
          trace_numbers.cpp
          unsynced_data.cpp
          user_namespace.cpp
  DEPS squall_harness
       squall_harness_maelstrom
       squall_harness_services
       squall_harness_systems
       squall_nemesis
       squall_checker
       squall_history
  THIRD_PARTY fmt::fmt nlohmann_json::nlohmann_json Boost::headers Boost::filesystem Threads::Threads)

add_subdirectory(clock_shim)
add_subdirectory(disk_shim)
