#include "engines/sqlite/diff/reversal/reversal_script.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "engines/sqlite/diff/reversal/reversal_stage.hpp"

namespace quorate::diff {
namespace {

void write_reversing_trigger(const ReversalPlan& plan, const std::vector<ReversalStage>& stages,
                             const ScriptSink& write) {
  write(
      "\nCREATE TEMP TABLE _reversal (changes, is_done, was_completed NOT NULL);\n"
      "INSERT INTO _reversal VALUES (NULL, NULL, 0);\n"
      "CREATE TEMP TRIGGER _reversal_run AFTER UPDATE OF changes ON _reversal BEGIN\n");
  std::uint64_t rows = 0;
  for (const ReversalStage& stage : stages) {
    write(stage.checks_before());
    rows += stage.count();
  }
  // A trigger may read a row's parents, so those are deleted last, and come back first.
  std::map<std::size_t, std::string, std::greater<>> parents_first;
  for (const ReversalStage& stage : stages) {
    if (plan.fires_triggers && stage.action() != ReversalStage::Action::remove) {
      parents_first[stage.table()] += stage.run();
    } else {
      write(stage.run());
    }
  }
  for (const auto& [table, steps] : parents_first) write(steps);
  for (const ReversalStage& stage : stages) write(stage.correct());
  for (const ReversalStage& stage : stages) write(stage.checks_after());
  // Each row counts twice: in its temporary table, and in its own.
  if (!plan.fires_triggers) {
    write(rollback_if("total_changes() - NEW.changes <> " + std::to_string(2 * rows),
                      "a trigger or a foreign key would change other rows"));
  }
  write("  UPDATE _reversal SET is_done = 1;\nEND;\n\n");
}

}  // namespace

void write_reversal_script(const ReversalPlan& plan, const ScriptSink& write) {
  if (plan.tables.empty()) return;
  write(
      "-- Reverses all of the rows below, or changes nothing and names the cause.\n"
      "PRAGMA foreign_keys = ON;\n");
  if (plan.has_virtual_table) write(kTrustSchema);
  write(kTakeWriteLock);
  std::vector<ReversalStage> stages;
  for (std::size_t table = 0; table < plan.tables.size(); ++table) {
    using enum StagedRows::Action;
    for (const StagedRows::Action action : {remove, update, insert}) {
      const ReversalStage stage(plan, table, action);
      if (stage.count() != 0) write("\n" + stages.emplace_back(stage).definition());
    }
    stage_rows(plan.tables[table], table, write);
  }
  write_reversing_trigger(plan, stages, write);
  for (const ReversalStage& stage : stages) write(stage.list_conflicts());
  // RAISE(FAIL) in an application's trigger keeps what the first statement has done so far.
  write(
      "\n-- Only the next statement writes to the database.\n"
      "UPDATE _reversal SET changes = total_changes();\n"
      "UPDATE OR ROLLBACK _reversal SET was_completed = is_done;\n"
      "SELECT 'All rows are reversed. Committing.' AS note FROM _reversal;\n");
  for (const ReversalStage& stage : stages)
    write("DROP TABLE IF EXISTS temp." + stage.name() + ";\n");
  write("DROP TABLE IF EXISTS temp._reversal;\nCOMMIT;\n");
}

}  // namespace quorate::diff
