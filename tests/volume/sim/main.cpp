// quorate-volume-sim
#include "tests/volume/sim/controls.hpp"
#include "tests/volume/sim/trial.hpp"

int main(int argc, char** argv) {
  namespace simulation = quorate::volume::simulation;
  const quorate::mount_sim::Simulator simulator{
      .description = "Runs a volume's hosts, their application and a cluster in simulated time.",
      .count_names = simulation::kCountNames,
      .run_trial = simulation::run_trial,
      .rules = simulation::breakable_rules()};
  return run_simulator(simulator, argc, argv);
}
