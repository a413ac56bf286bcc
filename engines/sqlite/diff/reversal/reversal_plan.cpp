#include "engines/sqlite/diff/reversal/reversal_plan.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/sql/sql_lexer.hpp"
#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "engines/sqlite/diff/renumbered_rows.hpp"
#include "engines/sqlite/diff/reversal/exact_literal.hpp"
#include "engines/sqlite/diff/reversal/trigger_targets.hpp"

namespace quorate::diff {
namespace {

constexpr std::string_view kForkAdvice =
    " `quorate db create --from --at` and `quorate volume export --at` give the earlier data.";

[[noreturn]] void refuse_reversal(const std::string& table, const std::string& cause,
                                  std::string_view advice = kForkAdvice) {
  throw ThrownError({.code = ErrorCode::precondition_failed,
                     .message = "The table " + table + " cannot be reversed: " + cause + "." +
                                std::string(advice)});
}

// In a trigger's statement on a table named "new", NEW.x means that table's column if it has one.
bool is_named_like_staged(const RowLayout::Column& column) {
  const std::string name = to_lower(column.name);
  return name == "row_id" || name.starts_with("before_") || name.starts_with("after_");
}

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
  if (layout.has_rowid && layout.rowid_name.empty())
    refuse_reversal(name, "its columns hide the rowid");
  if (equal_ignoring_case(name, "new") && std::ranges::any_of(layout.columns, is_named_like_staged))
    refuse_reversal(name, "its name and a column's are those of the script's own rows");
  // SQL has no escapes for names.
  if (!is_plain_text(name) ||
      !std::ranges::all_of(layout.columns, is_plain_text, &RowLayout::Column::name) ||
      !std::ranges::all_of(layout.key, is_plain_text, &RowLayout::KeyPart::collation))
    refuse_reversal(name, "a name in it has a control character");
}

void survey_rows(ReversedTable& table) {
  table.difference->for_each_row([&table](const DecodedRow* before, const DecodedRow* after) {
    if ((before != nullptr && !before->omitted.empty()) ||
        (after != nullptr && !after->omitted.empty()))
      refuse_reversal(table.difference->name, "a row has more than 8 MiB");
    if (before == nullptr || after == nullptr) {
      ++(before == nullptr ? table.rows.inserted : table.rows.deleted);
      return true;
    }
    ++table.rows.changed;
    for (std::size_t column = 0; column < before->values.size(); ++column) {
      if (before->values[column] != after->values[column]) table.changed_columns.insert(column);
    }
    return true;
  });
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
    const std::string_view event = first_keyword(object.sql, {"INSERT", "UPDATE", "DELETE"});
    const RowCounts& rows = table.rows;
    if ((event == "INSERT" ? rows.deleted : event == "DELETE" ? rows.inserted : rows.changed) == 0)
      continue;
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

// Deleting a parent first would start its cascades. Where no foreign key decides, a table that a
// trigger names counts as a parent.
void put_children_first(ReversalPlan& plan) {
  std::set<std::string, TableNameOrder> left;
  for (const ReversedTable& table : plan.tables) left.insert(table.difference->name);
  const auto has_no_child = [&](const ReversedTable& table) {
    return std::ranges::none_of(plan.foreign_keys, [&](const ForeignKey& key) {
      return equal_ignoring_case(key.parent, table.difference->name) &&
             !equal_ignoring_case(key.parent, key.child) && left.contains(key.child);
    });
  };
  for (auto next = plan.tables.begin(); next != plan.tables.end(); ++next) {
    auto found = std::find_if(next, plan.tables.end(), [&](const ReversedTable& table) {
      return has_no_child(table) &&
             std::none_of(next, plan.tables.end(), [&](const ReversedTable& other) {
               return &other != &table && other.trigger_words.contains(table.difference->name);
             });
    });
    if (found == plan.tables.end()) found = std::find_if(next, plan.tables.end(), has_no_child);
    if (found != plan.tables.end()) std::iter_swap(next, found);
    left.erase(next->difference->name);
  }
}

}  // namespace

std::string_view first_keyword(std::string_view sql,
                               std::initializer_list<std::string_view> keywords) {
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    for (const std::string_view keyword : keywords) {
      if (token.is(keyword)) return keyword;
    }
  }
  return {};
}

ReversalPlan plan_reversal(const StateComparison& comparison, bool fires_triggers) {
  for (const std::string& name : comparison.choice().tables) check_reversible(comparison, name);
  ImageSchema& schema = comparison.later_schema();
  ReversalPlan plan{.foreign_keys = schema.foreign_keys(), .fires_triggers = fires_triggers};
  for (const TableDifference& difference : comparison.tables()) {
    ReversedTable table{.difference = &difference,
                        .definition = schema.find(difference.name)->object.sql};
    survey_rows(table);
    name_triggers(schema, table, plan);
    check_rowids_kept(comparison, table);
    name_risks(comparison.choice(), table, plan);
    if (total_of(table.rows) != 0) plan.tables.push_back(std::move(table));
  }
  for (const ForeignKey& key : plan.foreign_keys) {
    if ((comparison.choice().includes(key.parent) || comparison.choice().includes(key.child)) &&
        !is_plain_text(key.parent + key.child + key.matches()))
      refuse_reversal(key.parent, "a name in a foreign key has a control character");
  }
  put_children_first(plan);
  return plan;
}

}  // namespace quorate::diff
