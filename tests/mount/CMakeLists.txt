add_executable(mount_tests byte_locks_test.cpp page_fetch_test.cpp replica_trial.cpp replica_trial_test.cpp)
target_link_libraries(mount_tests PRIVATE engine_main quorate_clients SQLiteCpp SQLite::SQLite3)
target_compile_options(mount_tests PRIVATE ${OPTIONS_OF_COLD})
compile_together(mount_tests)
add_test(NAME mount_tests COMMAND mount_tests)

# The simulator of mounts. It replaces parts of the C library, as the sanitizers do, so it cannot run with them.
if(NOT QUORATE_SANITIZE)
  # What it shares with the simulator of volumes.
  add_library(simulated_system OBJECT
    sim/cluster_faults.cpp
    sim/seed_runner.cpp
    sim/sim_cluster.cpp
    sim/simulated_system.cpp
    ../sim/network.cpp
    ../sim/scheduler.cpp
    ../sim/sim_disk.cpp
    ../sim/sim_log.cpp
  )
  target_link_libraries(simulated_system PUBLIC quorate_memory_engine quorate_server quorate_clients SQLiteCpp
                        SQLite::SQLite3)
  compile_together(simulated_system ALONE sim/seed_runner.cpp sim/sim_cluster.cpp sim/simulated_system.cpp)

  add_executable(quorate-mount-sim
    sim/application.cpp
    sim/bank.cpp
    sim/controls.cpp
    sim/faults.cpp
    sim/hosts.cpp
    sim/main.cpp
    sim/plan.cpp
    sim/sim_mount.cpp
    sim/sim_vfs.cpp
    sim/trial.cpp
  )
  target_link_libraries(quorate-mount-sim PRIVATE simulated_system)
  compile_together(quorate-mount-sim)
  add_test(NAME mount_sim COMMAND quorate-mount-sim --seeds 60)
  add_test(NAME mount_sim_replay COMMAND quorate-mount-sim --twice --first 60 --seeds 5)
  add_test(NAME mount_sim_controls COMMAND quorate-mount-sim --controls)
endif()
