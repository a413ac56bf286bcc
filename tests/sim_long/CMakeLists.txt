# The simulator's seeds after those of the group `sim`, and its negative controls.
add_custom_target(sim_long ALL)
add_dependencies(sim_long quorate-sim)
add_test(NAME sim_seeds COMMAND quorate-sim --first 300 --seeds 700)
add_test(NAME sim_controls COMMAND quorate-sim --controls)
