# The simulator: the real core in simulated time.
add_executable(quorate-sim
  absences.cpp
  campaign.cpp
  checks.cpp
  clients.cpp
  cluster_state.cpp
  controls.cpp
  deadly_requests.cpp
  lasting_faults.cpp
  main.cpp
  network.cpp
  new_voter.cpp
  old_copies.cpp
  refusals.cpp
  restores.cpp
  saboteur.cpp
  scheduler.cpp
  seed_workers.cpp
  sequences.cpp
  members.cpp
  sim_disk.cpp
  sim_log.cpp
  sim_engine.cpp
  tenant_checks.cpp
  tenant_faults.cpp
  tenants.cpp
  lock_holders.cpp
  world.cpp
  ../../server/health/cluster_verdicts.cpp
)
target_link_libraries(quorate-sim PRIVATE quorate_memory_engine quorate_allocator CLI11::CLI11)
add_test(NAME sim COMMAND quorate-sim --seeds 50)
# A node fetches a catalog that has its promotion.
add_test(NAME sim_promotion_in_catalog COMMAND quorate-sim --first 1582883484 --seeds 1)
add_test(NAME sim_replay COMMAND quorate-sim --twice --seeds 5)
add_test(NAME sim_names_failed_seeds COMMAND quorate-sim --rule persist_before_reply --seeds 2)
set_tests_properties(sim_names_failed_seeds PROPERTIES PASS_REGULAR_EXPRESSION "FAILED seed 0: [^\n]+\n.*replay")
add_test(NAME sim_more COMMAND quorate-sim --first 50 --seeds 250)
add_test(NAME sim_replay_more COMMAND quorate-sim --twice --first 5 --seeds 35)
set_tests_properties(sim_more sim_replay_more PROPERTIES LABELS long)
compile_together(quorate-sim)
