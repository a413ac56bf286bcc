#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <exception>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/bench/benchmarks.hpp"

namespace {

CLI::Option* add_databases_options(CLI::App& app, quorate::bench::BenchOptions& options) {
  CLI::Option* const databases =
      app.add_flag("--databases")->description("What many databases cost instead");
  app.add_option("--parts", options.parts,
                 "Just these, with commas: many, inserts, transfers, tenants, lock, vacuum, repair")
      ->delimiter(',')
      ->needs(databases);
  app.add_option("--tenants", options.tenants, "How many small databases the part `many` creates")
      ->check(CLI::Range(1, 99'000))
      ->needs(databases)
      ->capture_default_str();
  app.add_option("--busy-mb", options.busy_mb, "Of the database that is vacuumed, or repaired")
      ->check(CLI::Range(1, 1'000'000))
      ->needs(databases)
      ->capture_default_str();
  return databases;
}

int run(int argc, char** argv) {
  quorate::bench::BenchOptions options;
  long run_time_ms = options.run_time.count();
  long warm_up_ms = options.warm_up.count();
  bool want_table = false;
  bool want_curves = false;
  bool want_history = false;
  std::string loads;
  std::vector<std::string> settings;

  CLI::App app(
      "Measures Quorate on this machine beside its peers, and beside what disk, SQLite and "
      "loopback can do.");
  CLI::Option* const server =
      app.add_option("--server", options.server, "The quorate binary")->check(CLI::ExistingFile);
  app.add_option("--folder", options.directory, "Where reports and databases go")
      ->capture_default_str();
  app.add_option("--commit", options.commit, "Named in the report");
  app.add_option("--only", options.only, "Just the targets whose names contain this");
  app.add_option("--loads", loads, "Just the loads that match this regular expression");
  app.add_option("--large-gb", options.large_gb,
                 "Of the large database, which each of three nodes stores; 0 leaves it out")
      ->capture_default_str();
  app.add_flag("--table", want_table, "Single rows on all topologies and peers instead");
  app.add_option("--connections", options.connections, "Of the measurements with many")
      ->check(CLI::Range(1, 1'024))
      ->capture_default_str();
  CLI::Option* const rounds =
      app.add_option("--rounds", options.rounds)->check(CLI::Range(1, 100))->capture_default_str();
  app.add_option("--run-ms", run_time_ms, "Of each measurement in each round")
      ->check(CLI::Range(10, 600'000))
      ->capture_default_str();
  app.add_option("--warm-up-ms", warm_up_ms)->check(CLI::Range(0, 600'000))->capture_default_str();
  app.add_flag("--curves", want_curves, "How speed depends on load and sizes instead");
  app.add_option("--max-gib", options.max_gib, "The largest database of the curves")
      ->capture_default_str();
  CLI::Option* const cpu = app.add_option("--cpu", options.cpu_transactions,
                                          "Count the instructions of so many transactions instead")
                               ->expected(0, 1)
                               ->default_str("20000");
  CLI::Option* const earlier =
      app.add_option("--compare", options.others,
                     "Other builds to measure in place of peers. Name one twice to see the noise")
          ->check(CLI::ExistingFile);
  app.add_option("--with", settings,
                 "A setting of this program that the earlier one has not, as io-threads=1")
      ->needs(earlier);
  CLI::Option* const history = app.add_flag(
      "--history", want_history,
      "What the history of rows and subscribers cost instead, in 30 rounds of 1000 ms");
  app.add_option("--subscribers", options.subscribers, "How many are idle")
      ->check(CLI::Range(1, 100'000))
      ->needs(history)
      ->capture_default_str();
  CLI::Option* const databases = add_databases_options(app, options);
  CLI::Option* const load = app.add_option(
      "--load", options.load_port, "Insert rows through the server that runs at this port instead");
  app.add_option("--transactions", options.load_transactions, "How many")->capture_default_str();
  app.add_flag("--reads", options.load_reads, "Read rows that are there instead")->needs(load);
  server->excludes(load);
  app.add_flag("--quick", options.quick,
               "A fraction of a second each: shows that it works, measures nothing");
  CLI11_PARSE(app, argc, argv);

  if (load->count() > 0) return quorate::bench::load_running_server(options) ? 0 : 1;
  if (server->count() == 0)
    throw std::runtime_error("name the binary with --server, or a port with --load");

  if (want_curves && rounds->count() == 0) options.rounds = 3;
  if (want_history && rounds->count() == 0) options.rounds = 30;
  options.loads = loads;
  for (const std::string& setting : settings) options.flags.push_back("--" + setting);
  options.run_time = std::chrono::milliseconds(options.quick ? 100 : run_time_ms);
  options.warm_up = std::chrono::milliseconds(options.quick ? 0 : warm_up_ms);
  if (options.quick) options.rounds = 1;
  if (options.quick && app.count("--tenants") == 0) options.tenants = 20;
  if (options.quick && app.count("--busy-mb") == 0) options.busy_mb = 2;
  bool (*benchmark)(const quorate::bench::BenchOptions&) = quorate::bench::measure_work;
  if (want_table) benchmark = quorate::bench::measure_speed;
  if (want_curves) benchmark = quorate::bench::measure_curves;
  if (cpu->count() > 0) benchmark = quorate::bench::measure_instructions;
  if (want_history) benchmark = quorate::bench::measure_history;
  if (databases->count() > 0) benchmark = quorate::bench::measure_databases;
  return benchmark(options) ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return run(argc, argv);
  } catch (const std::exception& error) {
    fmt::print(stderr, "quorate-bench: {}\n", error.what());
    return 1;
  }
}
