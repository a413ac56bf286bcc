#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>

#include "tests/bench/databases/parts.hpp"
#include "tests/bench/databases/tenants.hpp"
#include "tests/bench/quantile.hpp"
#include "tests/bench/work/side_by_side.hpp"

namespace quorate::bench {
namespace {

constexpr std::size_t kQuickDatabases = 4;

// A load, with one connection for each database.
struct SpreadPlan {
  std::string name;
  Work work = Work::inserts;
  Form form = Form::request;
  std::size_t databases = 1;
  // The least ratio to the rate on one database.
  std::optional<double> goal = {};
};

struct SpreadLoad {
  std::unique_ptr<Workload> workload;
  Measurement measurement = {};
};

GoalRow spread_row(std::string what, const SpreadLoad& ours, const SpreadLoad& on_main) {
  const std::vector<double> ratios =
      ratios_of(ours.measurement, on_main.measurement, &RunResult::per_second);
  return {.what = std::move(what),
          .measured = fmt::format("{:.0f}/s", ours.measurement.median()),
          .base = fmt::format("on main, {:.0f}/s", on_main.measurement.median()),
          .ratio = quantile(ratios, 0.5)};
}

void check_balances(const TenantCluster& cluster, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (cluster.post(name, "/v1/query", {{"sql", kIsBalancedSql}}).at("rows").at(0).at(0) != 1)
      throw std::runtime_error(name + " has applied a part of a transfer");
  }
}

// The loads take turns, so that what slows the machine down hits all of them.
void measure_spread(const BenchOptions& options, const SpreadPlan& plan, GoalRows& rows) {
  const std::size_t count = options.quick ? kQuickDatabases : plan.databases;
  TenantCluster cluster(options);
  cluster.set_up("main");
  const std::vector<std::string> single = cluster.create_for_applications("single", 1);
  const std::vector<std::string> many = cluster.create_for_applications("spread", count);
  SpreadLoad on_main{cluster.spread({"main"}, plan.work, plan.form, count)};
  SpreadLoad on_single{cluster.spread(single, plan.work, plan.form, count)};
  SpreadLoad on_many{cluster.spread(many, plan.work, plan.form, count)};
  std::array order{&on_main, &on_many, &on_single};
  for (int round = options.quick ? 1 : 0; round <= options.rounds; ++round) {
    for (SpreadLoad* const load : order) {
      RunResult run = run_load({.port = cluster.port(),
                                .connections = count,
                                .warm_up = options.warm_up,
                                .duration = options.run_time,
                                .connects_first = true},
                               *load->workload);
      require_no_errors(run);
      if (round > 0) load->measurement.runs.push_back(std::move(run));
    }
    std::ranges::reverse(order);
  }
  const std::string what = fmt::format("{}, {} clients on ", plan.name, count);
  GoalRow row = spread_row(fmt::format("{}{} databases", what, count), on_many, on_main);
  if (plan.goal) row.goal = fmt::format("at least {}", *plan.goal);
  row.holds = *row.ratio >= plan.goal.value_or(0);
  rows.push_back(std::move(row));
  rows.push_back(spread_row(what + "one database besides main", on_single, on_main));
  for (const auto& names : {many, single, {"main"}}) check_balances(cluster, names);
  cluster.stop();
}

}  // namespace

void measure_spread_inserts(const BenchOptions& options, GoalRows& rows) {
  measure_spread(options, {.name = "inserts", .databases = 64, .goal = 0.4}, rows);
}

void measure_spread_transfers(const BenchOptions& options, GoalRows& rows) {
  measure_spread(options,
                 {.name = "transfers statement by statement",
                  .work = Work::transfers,
                  .form = Form::statements,
                  .databases = 32},
                 rows);
}

}  // namespace quorate::bench
