# Groups the libraries of the quick build into a few large units. Without optimization, most of the compiler's time goes
# into headers and templates, which every unit repeats. The largest of these units needs 2.4 GiB of memory.
#
# Each list names libraries, or the UNIT that they declare. Other libraries are compiled alone.
set(squall_quick_core squall_raft squall_raft_checksum squall_raft_replica squall_raft_runtime squall_raft_server
                      squall_raft_storage)
set(squall_quick_node squall_raft_maelstrom squall_raft_net squall_raft_node squall_raft_node_control)
set(squall_quick_checkers squall_checker squall_checker_etcd squall_checker_transactions squall_history
                          squall_history_formats faults)
set(squall_quick_runs runs engines squall_harness_dialect simulator)
set(squall_quick_systems systems experiments)

# These get -O1, because the tests and `squall check` spend much of their time there.
set(squall_quick_optimized squall_unit_core squall_unit_checkers)

# squall_quick_unit(OUT LIBRARY UNIT): the library's unit in this build. Installed libraries must stay separate.
function(squall_quick_unit out library unit)
  set(${out} "${unit}" PARENT_SCOPE)
  if(CMAKE_BUILD_TYPE STREQUAL "Quick" AND NOT SQUALL_INSTALL)
    foreach(group core node checkers runs systems)
      if(library IN_LIST squall_quick_${group} OR unit IN_LIST squall_quick_${group})
        set(${out} ${group} PARENT_SCOPE)
      endif()
    endforeach()
  endif()
endfunction()
