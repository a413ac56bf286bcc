#include "clients/cli/commands/migration_run.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <vector>

#include "clients/cli/commands/migrate_preview.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

constexpr const char* kScriptPath = "/v1/scripts?timeout_ms=60000";

// Records all of them in one transaction.
Result<void> adopt_steps(ApiClient& server, const MigrationHistory& history,
                         const std::vector<MigrationStep>& steps, bool is_dry_run,
                         std::ostream& out) {
  std::string script;
  for (const MigrationStep& step : steps) script += sql_to_adopt(history, step.name, step.digest);
  if (!script.empty() && !is_dry_run) {
    if (auto done = server.send_script(kScriptPath, script); !done) return fail(done);
  }
  for (const MigrationStep& step : steps) {
    out << (is_dry_run ? "would adopt " : "adopted ") << step.name << " from "
        << history.tool->table << "\n";
  }
  return {};
}

// The history's row is written with the migration.
Result<void> apply_step(ApiClient& server, const MigrationHistory& history,
                        const MigrationStep& step, std::ostream& out) {
  const std::string record = sql_to_record(history, step.name, step.digest);
  Result<JsonTree> done = server.send_script(kScriptPath, record + step.sql);
  if (!done && is_reference_failure(done.error())) {
    auto again = server.send_script(kScriptPath, record + kCheckReferencesAtEnd + step.sql);
    // Only the first attempt's error names the line.
    if (again || !is_reference_failure(again.error())) done = std::move(again);
  }
  const char* what = "applied ";
  if (!done) {
    // Another runner may have been faster, or the connection too short.
    const auto now = read_applied(server, history.table);
    const auto former = history.applied.find(step.name);
    if (!now || !now->contains(step.name) ||
        (former != history.applied.end() && former->second == now->at(step.name))) {
      done.error().message.insert(0, step.name + ": ");
      return fail(done);
    }
    what = "was applied meanwhile: ";
  }
  out << what << step.name << std::endl;
  return {};
}

}  // namespace

Result<bool> migrate_database(ApiClient& server, const MigrationRun& run, std::ostream& out,
                              const std::function<void(const MigrationPlan&)>& on_plan) {
  const auto history =
      read_migration_history(server, run.options.dialect, run.history, run.directory);
  if (!history) return fail(history);
  const Result<MigrationPlan> plan = plan_migrations(run.directory, *history, run.options);
  if (!plan) return fail(plan);
  on_plan(*plan);
  if (auto adopted = adopt_steps(server, *history, plan->adopted, run.is_dry_run, out); !adopted)
    return fail(adopted);
  if (plan->pending.empty()) {
    out << "nothing to apply\n";
    return !plan->adopted.empty();
  }
  if (run.is_dry_run) {
    if (auto shown = preview_migrations(server, plan->pending, out); !shown) return fail(shown);
    return true;
  }
  for (const MigrationStep& step : plan->pending) {
    if (auto applied = apply_step(server, *history, step, out); !applied) return fail(applied);
  }
  return true;
}

void print_skipped_files(const MigrationRun& run, const std::vector<SkippedFile>& skipped) {
  for (const auto& [name, reason] : skipped) {
    // Scripts compare the output for plain files with 1.down.sql beside 1.sql, which was silent in
    // release 0.2.
    constexpr std::string_view kDown = ".down.sql";
    const bool is_expected = run.directory.layout == MigrationLayout::plain &&
                             name.ends_with(kDown) &&
                             std::ranges::count(run.directory.migrations,
                                                name.substr(0, name.size() - kDown.size()) + ".sql",
                                                &Migration::name) != 0;
    if (is_expected && !run.is_dry_run && ::isatty(STDERR_FILENO) == 0) continue;
    std::cerr << "quorate: " << on_one_line(name) << " " << reason << ", and is skipped\n";
  }
}

}  // namespace quorate
