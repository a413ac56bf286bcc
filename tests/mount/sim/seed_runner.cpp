#include "tests/mount/sim/seed_runner.hpp"

#include <spdlog/spdlog.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <fmt/format.h>
#include <algorithm>
#include <cstdio>
#include <cstring>
#include <optional>

#include "engines/registry.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate::mount_sim {
namespace {

constexpr unsigned kLongestSeedS = 120;

// Runs the seed in a process of its own, which prints the violation if there is one. Exits if that
// process crashes or hangs, which must not pass for a noticed control.
std::optional<SeedCounts> run_seed(const Simulator& simulator, std::uint64_t seed,
                                   bool is_verbose = false) {
  static auto* const counts = static_cast<SeedCounts*>(::mmap(
      nullptr, sizeof(SeedCounts), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  int status = 0;
  {
    const TemporaryDirectory directory;
    std::fflush(stdout);
    if (::fork() == 0) {
      ::alarm(kLongestSeedS);
      spdlog::set_level(is_verbose ? spdlog::level::info : spdlog::level::off);
      spdlog::set_pattern("               %v");
      *counts = simulator.run_trial(seed, directory.path, is_verbose);
      std::fflush(stdout);
      ::_exit(0);
    }
    ::wait(&status);
  }
  if (WIFEXITED(status)) return WEXITSTATUS(status) == 0 ? std::optional(*counts) : std::nullopt;
  std::puts(fmt::format("FAILED seed {}: {}", seed, ::strsignal(WTERMSIG(status))).c_str());
  std::exit(2);
}

int run_seeds(const Simulator& simulator, std::uint64_t first, std::uint64_t count, bool replays) {
  SeedCounts all{};
  int failed = 0;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    const std::optional<SeedCounts> one = run_seed(simulator, seed);
    if (!one || (replays && run_seed(simulator, seed) != one)) {
      std::puts(fmt::format("FAILED seed {}{}", seed, one ? ": it does not replay" : "").c_str());
      ++failed;
      continue;
    }
    std::ranges::transform(all, *one, all.begin(), std::plus());
  }
  fmt::print("{} seeds, {} failed", count, failed);
  for (std::size_t place = 0; place < all.size(); ++place)
    fmt::print("{} {} {}", place == 0 ? ':' : ',', all.at(place), simulator.count_names.at(place));
  std::puts("");
  return failed == 0 ? 0 : 1;
}

// Exits if the seed also fails while the rule is obeyed.
bool notices(const Simulator& simulator, const BreakableRule& control, std::uint64_t seed) {
  control.set_broken(true);
  const bool fails = !run_seed(simulator, seed);
  control.set_broken(false);
  if (!fails || run_seed(simulator, seed)) return fails;
  std::puts(fmt::format("FAILED seed {}, also with every rule", seed).c_str());
  std::exit(2);
}

int run_controls(const Simulator& simulator, const std::string& only, std::uint64_t limit) {
  int missed = 0;
  for (const BreakableRule& control : simulator.rules) {
    if (!only.empty() && only != control.name) continue;
    fmt::print("{:26} ", control.name);
    std::uint64_t seed = control.first_seed;
    std::uint64_t tried = 0;
    for (; tried < limit; ++tried, ++seed) {
      while (!control.suits(seed)) ++seed;
      if (notices(simulator, control, seed)) break;
    }
    missed += tried < limit ? 0 : 1;
    std::puts(tried < limit ? fmt::format("{:26} seed {}, after {} others", "", seed, tried).c_str()
                            : "NOT NOTICED");
  }
  return missed;
}

}  // namespace

int run_simulator(const Simulator& simulator, int argc, char** argv) {
  const auto& all = simulator.rules;
  CLI::App app(simulator.description);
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
  const auto broken = std::ranges::find(all, rule, &BreakableRule::name);
  if (!rule.empty() && broken == all.end()) return app.exit(CLI::ValidationError("--rule"));
  prepare_engines();
  if (controls) return run_controls(simulator, rule, seeds);
  if (!rule.empty()) broken->set_broken(true);
  if (seed) return run_seed(simulator, *seed, true) ? 0 : 1;
  return run_seeds(simulator, first, seeds, twice);
}

}  // namespace quorate::mount_sim
