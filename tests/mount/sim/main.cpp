// quorate-mount-sim: runs seeds, replays one, or tests the simulator itself by breaking rules.
#include <spdlog/spdlog.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <fmt/format.h>
#include <algorithm>
#include <cstdio>
#include <cstring>

#include "engines/registry.hpp"
#include "tests/mount/sim/controls.hpp"
#include "tests/mount/sim/trial.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate::mount_sim {
namespace {

constexpr unsigned kLongestSeedS = 120;

// Runs the seed in a process of its own, which prints the violation if there is one. Exits if that
// process crashes or hangs, which must not pass for a noticed control.
std::optional<TrialCounts> run_seed(std::uint64_t seed, bool is_verbose = false) {
  static auto* const counts = static_cast<TrialCounts*>(::mmap(
      nullptr, sizeof(TrialCounts), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  int status = 0;
  {
    const TemporaryDirectory directory;
    std::fflush(stdout);
    if (::fork() == 0) {
      ::alarm(kLongestSeedS);
      spdlog::set_level(is_verbose ? spdlog::level::info : spdlog::level::off);
      spdlog::set_pattern("               %v");
      *counts = run_trial(seed, directory.path, is_verbose);
      std::fflush(stdout);
      ::_exit(0);
    }
    ::wait(&status);
  }
  if (WIFEXITED(status)) return WEXITSTATUS(status) == 0 ? std::optional(*counts) : std::nullopt;
  std::puts(fmt::format("FAILED seed {}: {}", seed, ::strsignal(WTERMSIG(status))).c_str());
  std::exit(2);
}

int run_seeds(std::uint64_t first, std::uint64_t count, bool replays) {
  TrialCounts all;
  int failed = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    const std::optional<TrialCounts> one = run_seed(seed);
    if (!one || (replays && run_seed(seed) != one)) {
      std::puts(fmt::format("FAILED seed {}{}", seed, one ? ": it does not replay" : "").c_str());
      ++failed;
      continue;
    }
    for (const auto field :
         {&TrialCounts::events, &TrialCounts::faults, &TrialCounts::transfers,
          &TrialCounts::acknowledged, &TrialCounts::errors, &TrialCounts::takeovers})
      all.*field += *one.*field;
  }
  std::puts(fmt::format("{} seeds, {} failed: {} events, {} faults, {} transfers, {} acknowledged, "
                        "{} errors in applications, {} takeovers",
                        count, failed, all.events, all.faults, all.transfers, all.acknowledged,
                        all.errors, all.takeovers)
                .c_str());
  return failed == 0 ? 0 : 1;
}

// A seed counts only if it holds while the rule is obeyed.
bool notices(const Control& control, std::uint64_t seed) {
  broken_mount_rule() = control.rule;
  const bool fails = !run_seed(seed);
  broken_mount_rule() = MountRule::none;
  return fails && run_seed(seed);
}

int run_controls(const std::string& only, std::uint64_t limit) {
  int missed = 0;
  for (const Control& control : all_controls()) {
    if (!only.empty() && only != control.name) continue;
    fmt::print("{:26} ", control.name);
    std::uint64_t seed = control.first_seed;
    std::uint64_t tried = 0;
    for (; tried < limit; ++tried, ++seed) {
      while (!control.suits(Plan(seed))) ++seed;
      if (notices(control, seed)) break;
    }
    missed += tried < limit ? 0 : 1;
    std::puts(tried < limit ? fmt::format("{:26} seed {}, after {} others", "", seed, tried).c_str()
                            : "NOT NOTICED");
  }
  return missed;
}

}  // namespace
}  // namespace quorate::mount_sim

int main(int argc, char** argv) {
  const auto all = quorate::mount_sim::all_controls();
  CLI::App app("Runs mounts, their applications and a cluster in simulated time.");
  std::uint64_t seeds = 100;
  std::uint64_t first = 0;
  std::optional<std::uint64_t> seed;
  std::string rule;
  bool controls = false;
  bool twice = false;
  app.add_option("--seeds", seeds, "how many seeds to run; with --controls, at most for each");
  app.add_option("--first", first, "the first of them");
  app.add_option("--seed", seed, "replay this one, telling what happens");
  app.add_option("--rule", rule, "break this rule");
  app.add_flag("--controls", controls, "break every rule in turn: each must be noticed");
  app.add_flag("--twice", twice, "run each seed twice and compare");
  CLI11_PARSE(app, argc, argv);
  const auto broken = std::ranges::find(all, rule, &quorate::mount_sim::Control::name);
  if (!rule.empty() && broken == all.end()) return app.exit(CLI::ValidationError("--rule"));
  quorate::prepare_engines();
  if (controls) return quorate::mount_sim::run_controls(rule, seeds);
  if (!rule.empty()) quorate::broken_mount_rule() = broken->rule;
  if (seed) return quorate::mount_sim::run_seed(*seed, true) ? 0 : 1;
  return quorate::mount_sim::run_seeds(first, seeds, twice);
}
