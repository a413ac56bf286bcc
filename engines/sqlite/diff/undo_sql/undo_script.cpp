#include "engines/sqlite/diff/undo_sql/undo_script.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/reference.hpp"
#include "engines/sqlite/diff/undo_sql/reused_keys.hpp"
#include "engines/sqlite/diff/undo_sql/schema_steps.hpp"

namespace quorate::diff {
namespace {

// Returns the SQL condition that a key which is not among the known ones refers to the parent. The
// filter is a condition for its row `k` of PRAGMA foreign_key_list.
std::string has_newer_key(const std::string& parent, const std::vector<ForeignKey>& known,
                          std::string_view filter) {
  std::string columns;
  for (const ForeignKey& key : known) {
    if (!equal_ignoring_case(key.parent, parent)) continue;
    for (const ForeignKey::Part& part : key.parts)
      columns += fmt::format(", ({}, {})", quoted_text(key.child), quoted_text(part.child));
  }
  return fmt::format(
      "EXISTS (SELECT 1 FROM main.sqlite_master AS m, pragma_foreign_key_list(m.name) AS k\n"
      "      WHERE m.sql LIKE '%REFERENCES%' AND k.\"table\" = {} COLLATE NOCASE\n"
      "      AND {}\n"
      "      AND (m.name, k.\"from\") NOT IN (VALUES ('', ''){}))",
      quoted_text(parent), filter, columns);
}

constexpr std::string_view kCreateProgress =
    "SAVEPOINT reversal; CREATE TEMP TABLE IF NOT EXISTS _reversal (\n"
    "  step CONSTRAINT \"Nothing was reversed. The first error names the cause.\" CHECK (step >= "
    "0),\n"
    "  schema_version, conflicts, run_1, run_2, run_3);\n";

class UndoScript {
 public:
  UndoScript(const UndoPlan& plan, const ScriptSink& write)
      : plan_(plan), write_(write), schema_(plan) {}

  void write() {
    write_("-- Puts back all that is below, or changes nothing and names the cause.\n");
    const StateComparison& states = plan_.comparison;
    if (states.earlier_schema().has_virtual_table() || states.later_schema().has_virtual_table())
      write_(kTrustSchema);
    write_(kTakeWriteLock);
    write_(kCreateProgress);
    write_(
        "INSERT INTO _reversal (step, schema_version) SELECT 0, * FROM pragma_schema_version;\n"
        "PRAGMA defer_foreign_keys = ON;\n");
    write_(Conflicts::definition());
    write_staging();
    write_step(1, &UndoScript::write_checking);
    write_step(2, &UndoScript::write_writing);
    write_step(3, &UndoScript::write_verifying);
    write_("\n-- Only the statements from here on write to the database.\n");
    write_(schema_.create_early());
    write_("UPDATE _reversal SET run_1 = 1 WHERE step = 0;\n");
    write_(schema_.replace_triggers());
    write_("UPDATE _reversal SET run_2 = 1 WHERE step = 1;\n");
    write_(schema_.create_late());
    write_(Conflicts::report(plan_.skips_conflicts));
    write_("UPDATE _reversal SET run_3 = 1 WHERE step = 2;\n\n");
    write_ending();
  }

 private:
  using enum StagedRows::Action;

  void write_staging() {
    for (std::size_t table = 0; table < plan_.tables.size(); ++table) {
      for (const StagedRows::Action action : {remove, update, insert}) {
        const UndoStage stage(plan_, table, action, rows_, conflicts_);
        rows_ += stage.count();
        if (stage.count() != 0) write_("\n" + stages_.emplace_back(stage).definition());
      }
      stage_rows(plan_.tables[table], table, write_);
    }
    for (std::size_t key = 0; key < plan_.foreign_keys.size(); ++key) {
      const Reference reference(plan_, key, stages_, conflicts_);
      if (reference.restores_children() || reference.removes_parents())
        references_.emplace_back(reference).write_definition(write_);
    }
  }

  void write_step(int number, void (UndoScript::*write_body)()) {
    write_(fmt::format(
        "\nCREATE TEMP TRIGGER _reversal_step_{0} AFTER UPDATE OF run_{0} ON _reversal BEGIN\n",
        number));
    (this->*write_body)();
    write_(fmt::format("  UPDATE _reversal SET step = {};\nEND;\n", number));
  }

  void write_check_for_newer_keys(const UndoStage& stage) const {
    if (stage.action() == insert) return;
    const TableDifference& table = *stage.table().difference;
    std::vector<std::string> columns;
    for (const std::size_t i : stage.table().changed_columns)
      columns.push_back(quoted_text(table.before.layout.columns[i].name));
    const std::string filter =
        stage.action() == remove
            ? "1"
            : fmt::format("k.\"to\" COLLATE NOCASE IN ({})", fmt::join(columns, ", "));
    write_(rollback_if(has_newer_key(table.name, plan_.foreign_keys, filter),
                       "a newer foreign key refers to " + quoted_name(table.name)));
  }

  void write_checking() {
    write_(schema_.check_before());
    std::set<std::string, TableNameOrder> found_by_key;
    for (const UndoStage& stage : stages_) {
      write_check_for_newer_keys(stage);
      write_(stage.take_later_edits());
      const std::string& table = stage.table().difference->name;
      if (stage.action() == update && !plan_.text_tables.contains(table))
        found_by_key.insert(table);
    }
    for (const Reference& reference : references_) write_(reference.link_rows());
    for (const UndoStage& stage : stages_) write_(stage.leave_missing_rows());
    for (const Reference& reference : references_) write_(reference.leave_rows());
    for (const std::string& table : found_by_key) write_(note_reused_keys(plan_, table));
    for (const std::string& sentence : plan_.left)
      write_("  INSERT INTO _reversal_conflicts VALUES (" + quoted_text(sentence) + ", NULL);\n");
  }

  // A child must leave its parent before that is deleted, or a cascade would reach it.
  bool runs_early(const UndoStage& stage) const {
    const auto loses_parents = [&](const Reference& reference) {
      const auto removes_parent = [&reference](const UndoStage& other) {
        return other.action() == remove &&
               equal_ignoring_case(other.table().difference->name, reference.key().parent);
      };
      return reference.key().child == stage.table().difference->name &&
             reference.restores_children() && std::ranges::any_of(stages_, removes_parent);
    };
    return stage.action() == remove ||
           (stage.action() == update && std::ranges::any_of(references_, loses_parents));
  }

  // Parents come back first, so that the children of one that a constraint refuses are left too.
  void write_writing() {
    write_(schema_.check_interim());
    for (const StagedRows::Action action : {update, remove}) {
      for (const UndoStage& stage : stages_) {
        if (stage.action() == action && runs_early(stage)) write_(stage.run());
      }
    }
    for (const UndoStage& stage : stages_) write_(stage.leave_used_keys());
    for (const ReversedTable& table : plan_.tables | std::views::reverse) {
      for (const UndoStage& stage : stages_) {
        if (&stage.table() == &table && !runs_early(stage)) write_(stage.run());
      }
    }
    for (const std::string& name : plan_.rebuilt)
      write_(fmt::format("  INSERT INTO {0} ({0}) VALUES ('rebuild');\n", quoted_name(name)));
    for (const UndoStage& stage : stages_) write_(stage.list_left_rows());
  }

  void write_verifying() {
    if (!plan_.skips_conflicts) write_(conflicts_.refusals());
    write_(rollback_if("EXISTS (SELECT 1 FROM _reversal_left CROSS JOIN _reversal_done USING (id))",
                       "a row would be left, but one that depends on it has to be written first"));
    for (const UndoStage& stage : stages_) write_(stage.check_written_rows());
    write_(schema_.check_after());
    write_(schema_.raise_counters());
    write_("  UPDATE _reversal SET conflicts = (SELECT count(*) FROM _reversal_conflicts);\n");
  }

  // The shell skips the rest of a line after an error, which spares the user two more.
  void write_ending() const {
    for (const UndoStage& stage : stages_) write_(stage.removal());
    for (const Reference& reference : references_) write_(reference.removal());
    write_(Conflicts::removal());
    write_(kCreateProgress);
    write_(
        "INSERT OR ROLLBACK INTO _reversal (step)\n"
        "  SELECT CASE max(step) WHEN 3 THEN 4 ELSE -1 END FROM _reversal; SELECT\n"
        "  CASE conflicts WHEN 0 THEN 'All is reversed.' ELSE 'The rest is reversed.' END\n"
        "  || ' Committing.' AS note FROM _reversal WHERE step = 3; DROP TABLE temp._reversal; "
        "COMMIT;\n");
  }

  const UndoPlan& plan_;
  const ScriptSink& write_;
  const SchemaSteps schema_;
  Conflicts conflicts_;
  std::uint64_t rows_ = 0;
  std::vector<UndoStage> stages_;
  std::vector<Reference> references_;
};

}  // namespace

void write_undo_script(const UndoPlan& plan, const ScriptSink& write) {
  if (!plan.is_empty()) UndoScript(plan, write).write();
}

}  // namespace quorate::diff
