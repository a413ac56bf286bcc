// What many databases cost a cluster of three processes, and how well they are kept apart.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <exception>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string_view>

#include "tests/bench/databases/parts.hpp"
#include "tests/bench/report.hpp"

namespace quorate::bench {
namespace {

struct DatabasesPart {
  std::string_view name;
  void (*measure)(const BenchOptions&, GoalRows&);
};

constexpr auto kDatabasesParts =
    std::to_array<DatabasesPart>({{"many", measure_many},
                                  {"inserts", measure_spread_inserts},
                                  {"transfers", measure_spread_transfers},
                                  {"tenants", measure_tenants},
                                  {"lock", measure_held_lock},
                                  {"vacuum", measure_vacuum},
                                  {"repair", measure_repair}});

std::string goal_line(const GoalRow& row) {
  const char* const verdict = row.holds ? "yes" : "NO";
  return fmt::format("| {} | {} | {} | {} | {} | {} |\n", row.what, row.measured, row.base,
                     row.ratio ? fmt::format("{:.2f}", *row.ratio) : "", row.goal,
                     row.goal.empty() ? "" : verdict);
}

// The parts take minutes, so one that fails does not end the others.
bool run_part(const DatabasesPart& part, const BenchOptions& options, GoalRows& rows) {
  fmt::print(stderr, "{}\n", part.name);
  const std::size_t before = rows.size();
  bool has_worked = true;
  try {
    part.measure(options, rows);
  } catch (const std::exception& error) {
    fmt::print(stderr, "{} has failed: {}\n", part.name, error.what());
    rows.push_back({.what = std::string(part.name),
                    .measured = "failed",
                    .goal = "no errors",
                    .holds = false});
    has_worked = false;
  }
  for (std::size_t i = before; i < rows.size(); ++i) fmt::print(stderr, "  {}", goal_line(rows[i]));
  return has_worked;
}

}  // namespace

bool measure_databases(const BenchOptions& options) {
  for (const std::string& name : options.parts) {
    if (std::ranges::count(kDatabasesParts, name, &DatabasesPart::name) == 0)
      throw std::runtime_error("there is no part '" + name + "'; --help lists them");
  }
  std::filesystem::create_directories(options.directory);
  nlohmann::json report{{"conditions", describe_conditions(options.directory, options.commit)}};
  GoalRows rows;
  bool has_worked = true;
  for (const DatabasesPart& part : kDatabasesParts) {
    if (options.parts.empty() || std::ranges::count(options.parts, part.name) != 0)
      has_worked = run_part(part, options, rows) && has_worked;
  }
  fmt::print(
      "| three processes | measured | compared with | ratio | goal | holds |\n"
      "|---|---:|---|---:|---|---|\n");
  for (const GoalRow& row : rows) {
    fmt::print("{}", goal_line(row));
    report["databases"].push_back({{"what", row.what},
                                   {"measured", row.measured},
                                   {"base", row.base},
                                   {"ratio", row.ratio ? nlohmann::json(*row.ratio) : nullptr},
                                   {"goal", row.goal},
                                   {"holds", row.holds}});
  }
  fmt::print("\n{}\nWritten to {}\n", conditions_to_markdown(report["conditions"]),
             write_json(options.directory, "databases", report).string());
  return has_worked;
}

}  // namespace quorate::bench
