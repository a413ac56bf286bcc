// quorate-mount-sim
#include "tests/mount/sim/controls.hpp"
#include "tests/mount/sim/seed_runner.hpp"
#include "tests/mount/sim/trial.hpp"

namespace quorate::mount_sim {
namespace {

SeedCounts count_trial(std::uint64_t seed, const std::filesystem::path& directory,
                       bool is_verbose) {
  const TrialCounts counts = run_trial(seed, directory, is_verbose);
  return {counts.events,       counts.faults, counts.transfers,
          counts.acknowledged, counts.errors, counts.takeovers};
}

Simulator simulator_of_mounts() {
  Simulator simulator{
      .description = "Runs mounts, their applications and a cluster in simulated time.",
      .count_names = {"events", "faults", "transfers", "acknowledged", "errors in applications",
                      "takeovers"},
      .run_trial = count_trial,
      .rules = {}};
  for (const Control& control : all_controls()) {
    const auto suits = [control](std::uint64_t seed) { return control.suits(Plan(seed)); };
    const auto set_broken = [control](bool is_broken) {
      broken_mount_rule() = is_broken ? control.rule : MountRule::none;
    };
    simulator.rules.push_back({control.name, control.first_seed, suits, set_broken});
  }
  return simulator;
}

}  // namespace
}  // namespace quorate::mount_sim

int main(int argc, char** argv) {
  return run_simulator(quorate::mount_sim::simulator_of_mounts(), argc, argv);
}
