#include "engines/sqlite/diff/reversal/reversal_plan.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/sql/sql_lexer.hpp"
#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/diff/renumbered_rows.hpp"
#include "engines/sqlite/diff/reversal/exact_literal.hpp"
#include "engines/sqlite/diff/reversal/trigger_targets.hpp"

namespace quorate::diff {
namespace {

void check_reversible(const StateComparison& comparison, const std::string& name) {
  const ImageSchema::Table* const was = comparison.earlier_schema().find(name);
  const ImageSchema::Table* const is = comparison.later_schema().find(name);
  if (was == nullptr) refuse_reversal(name, "it was created or renamed between the two points");
  if (is == nullptr) refuse_reversal(name, "it was dropped or renamed between the two points");
  if (was->listed.type != "table" || is->listed.type != "table")
    refuse_reversal(name, "it is a virtual table, or holds the data of one");
  const RowLayout& layout = comparison.later_schema().layout(name);
  if (layout != comparison.earlier_schema().layout(name))
    refuse_reversal(name, "its columns or its key changed between the two points");
  if (const std::string cause = obstacle_in_layout(name, layout); !cause.empty())
    refuse_reversal(name, cause);
}

// Returns sentences, each after a space.
std::string effects_of_triggers(const ImageSchema& schema, const std::string& table,
                                std::vector<const ImageSchema::Object*> fired) {
  std::string others;
  for (const std::string& target : targets_of_triggers(schema, std::move(fired))) {
    if (!equal_ignoring_case(target, table)) others += (others.empty() ? "" : ", ") + target;
  }
  if (others.empty()) return others;
  return " They may write to " + others +
         ". What the mistake has not undone there happens a second time.";
}

void name_triggers(const ImageSchema& schema, ReversedTable& table, ReversalPlan& plan) {
  const std::string& name = table.difference->name;
  std::string triggers;
  std::vector<const ImageSchema::Object*> fired;
  for (const auto& [id, object] : schema.objects()) {
    if (id.first != "trigger" || !equal_ignoring_case(object.table, name)) continue;
    if (!table.fires(parse_trigger(object.sql).event)) continue;
    triggers += (triggers.empty() ? "" : ", ") + id.second;
    fired.push_back(&object);
    SqlLexer lexer(object.sql);
    while (const SqlToken token = lexer.next()) table.trigger_words.insert(unquoted(token.text));
  }
  if (triggers.empty()) return;
  const std::string effects = effects_of_triggers(schema, name, std::move(fired));
  if (!plan.fires_triggers)
    refuse_reversal(name, "its triggers would fire (" + triggers + ")",
                    " To let them, add \"fire_triggers\"." + effects);
  plan.notes.push_back("The SQL fires triggers of " + name + ": " + triggers + "." + effects);
}

// The whole difference leads to the earlier rows however they are paired. A part of it does not,
// and triggers would fire for the wrong rows.
void check_rowids_kept(const StateComparison& comparison, const ReversedTable& table) {
  const TableDifference& difference = *table.difference;
  if (!difference.is_only_deleted && table.trigger_words.empty()) return;
  if (may_be_renumbered(comparison, difference))
    refuse_reversal(difference.name,
                    "it has no primary key, and a VACUUM or a schema change between the two points "
                    "may have renumbered its rows",
                    " Choose closer points, or copy from a fork.");
}

void name_risks(const RowChoice& choice, const ReversedTable& table, ReversalPlan& plan) {
  const std::string& name = table.difference->name;
  if (table.rows.inserted != 0) {
    plan.notes.push_back("The SQL deletes the rows that were inserted into " + name +
                         " between the two points: " + std::to_string(table.rows.inserted) + ".");
  }
  TableDifference whole = *table.difference;
  const bool is_partial = std::exchange(whole.is_only_deleted, false);
  const std::uint64_t changed = is_partial ? whole.count().changed : table.rows.changed;
  if (changed != 0 && first_keyword(table.definition, {"AUTOINCREMENT"}).empty()) {
    plan.notes.push_back("Keys of " + name +
                         " can be reused, so a changed row may be a new one with the key of a "
                         "deleted one. The SQL " +
                         (is_partial ? "leaves" : "overwrites") +
                         " the changed rows: " + std::to_string(changed) + ".");
  }
  std::set<std::string> named;
  for (const ForeignKey& key : plan.foreign_keys) {
    if (equal_ignoring_case(key.parent, name) && table.rows.deleted != 0 &&
        !choice.includes(key.child) && named.insert(key.child).second)
      plan.notes.push_back("The table " + key.child + " refers to " + name +
                           ", and is not reversed.");
  }
}

void name_stale_indexes(const ImageSchema& schema, const ReversedTable& table, ReversalPlan& plan) {
  for (const auto& [name, index] : schema.tables()) {
    if (index.object.root != 0 || total_of(table.rows) == 0 || table.trigger_words.contains(name) ||
        !equal_ignoring_case(content_of(index.object.sql), table.difference->name))
      continue;
    plan.notes.push_back("No trigger fills the full-text index " + name +
                         ", so it will not match the reversed rows. Rebuild it afterwards.");
  }
}

}  // namespace

ReversalPlan plan_reversal(const StateComparison& comparison, bool fires_triggers) {
  for (const std::string& name : comparison.choice().tables) check_reversible(comparison, name);
  ImageSchema& schema = comparison.later_schema();
  ReversalPlan plan{.foreign_keys = schema.foreign_keys(),
                    .fires_triggers = fires_triggers,
                    .has_virtual_table = schema.has_virtual_table()};
  for (const TableDifference& difference : comparison.tables()) {
    ReversedTable table{.difference = &difference,
                        .definition = schema.find(difference.name)->object.sql};
    if (const std::string cause = table.survey(); !cause.empty())
      refuse_reversal(difference.name, cause);
    name_triggers(schema, table, plan);
    check_rowids_kept(comparison, table);
    name_risks(comparison.choice(), table, plan);
    name_stale_indexes(schema, table, plan);
    if (total_of(table.rows) != 0) plan.tables.push_back(std::move(table));
  }
  for (const ForeignKey& key : plan.foreign_keys) {
    if ((comparison.choice().includes(key.parent) || comparison.choice().includes(key.child)) &&
        !is_plain_text(key.parent + key.child + key.matches()))
      refuse_reversal(key.parent, "a name in a foreign key has a control character");
  }
  put_children_first(plan.tables, plan.foreign_keys);
  return plan;
}

}  // namespace quorate::diff
