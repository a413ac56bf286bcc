#include "engines/sqlite/diff/reversal/staged_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <vector>

#include "core/util/quoting.hpp"
#include "engines/sqlite/diff/reversal/exact_literal.hpp"
#include "engines/sqlite/diff/reversal/key_actions.hpp"

namespace quorate::diff {
namespace {

constexpr std::array kActionWords{"delete", "update", "insert"};
constexpr std::string_view kKeyInUse = "the key of a deleted row is in use again";
constexpr std::string_view kRowWritten = "a row has been changed or deleted since";

}  // namespace

std::string rollback_if(const std::string& condition, const std::string& cause) {
  return fmt::format("  SELECT RAISE(ROLLBACK, {})\n    WHERE {};\n",
                     quoted_text("Nothing was reversed: " + cause + "."), condition);
}

StagedRows::StagedRows(const ReversalPlan& plan, std::size_t table, Action action)
    : plan_(plan),
      table_(plan.tables[table]),
      layout_(table_.difference->after.layout),
      action_(action),
      name_(fmt::format("_reversal_{}_{}", table + 1,
                        kActionWords.at(static_cast<std::size_t>(action)))),
      target_(quoted_name(table_.difference->name)) {}

std::uint64_t StagedRows::count() const {
  if (action_ == Action::update) return table_.rows.changed;
  return action_ == Action::remove ? table_.rows.inserted : table_.rows.deleted;
}

std::string StagedRows::column(std::size_t number) const {
  return quoted_name(layout_.columns[number].name);
}

std::string StagedRows::staged_key(std::size_t number) const {
  return (action_ == Action::insert ? "before_" : "after_") + std::to_string(number);
}

std::string StagedRows::has_null_key(const std::string& staged) const {
  std::vector<std::string> terms;
  for (const RowLayout::KeyPart& part : layout_.key)
    terms.push_back(fmt::format("{}.{} IS NULL", staged, staged_key(part.column)));
  return fmt::format("({})", fmt::join(terms, " OR "));
}

// With the collation of the key's index, this finds at most one row, and quickly.
std::string StagedRows::has_key(const std::string& row, const std::string& staged) const {
  const auto has_rowid = [&] {
    return fmt::format("{}.{} = {}.row_id", row, quoted_name(layout_.rowid_name), staged);
  };
  if (layout_.is_keyed_by_rowid) return has_rowid();
  std::vector<std::string> terms;
  for (const RowLayout::KeyPart& part : layout_.key) {
    terms.push_back(fmt::format("{}.{} IS {}.{} COLLATE {}", row, column(part.column), staged,
                                staged_key(part.column), quoted_name(part.collation)));
  }
  if (layout_.has_rowid)
    terms.push_back(fmt::format("(NOT {} OR {})", has_null_key(staged), has_rowid()));
  return fmt::format("{}", fmt::join(terms, " AND "));
}

// The plus keeps SQLite from choosing another index than the key's.
std::string StagedRows::is_exactly(std::size_t number, const std::string& staged) const {
  return fmt::format(
      "\n      AND (+p.{0} IS s.{1} COLLATE BINARY AND typeof(p.{0}) = typeof(s.{1}))",
      column(number), staged);
}

std::string StagedRows::has_values(std::string_view state) const {
  std::string terms;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i)
    terms += is_exactly(i, fmt::format("{}_{}", state, i));
  return terms;
}

std::string StagedRows::row_exists(const std::string& more) const {
  return fmt::format("EXISTS (SELECT 1 FROM main.{} AS p WHERE {}{})", target_, has_key("p", "s"),
                     more);
}

std::string StagedRows::for_any(const std::string& condition) const {
  return fmt::format("EXISTS (SELECT 1 FROM {} AS s WHERE {})", name_, condition);
}

std::string StagedRows::insertion() const {
  std::vector<std::string> names;
  std::vector<std::string> values;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    names.push_back(column(i));
    values.push_back(fmt::format("NEW.before_{}", i));
  }
  // A rowid that does not identify the row is kept only if it is free.
  if (layout_.has_rowid && !layout_.is_keyed_by_rowid) {
    names.push_back(quoted_name(layout_.rowid_name));
    values.push_back(
        fmt::format("\n    (SELECT NEW.row_id WHERE {} OR NOT EXISTS (SELECT 1 FROM main.{} AS p "
                    "WHERE p.{} = NEW.row_id))",
                    has_null_key("NEW"), target_, names.back()));
  }
  return fmt::format("INTO {} ({})\n    VALUES ({})", target_, fmt::join(names, ", "),
                     fmt::join(values, ", "));
}

// It overrides a table's ON CONFLICT REPLACE, but also the OR REPLACE in a trigger.
std::string_view StagedRows::conflict_policy() const {
  const bool overrides =
      !plan_.fires_triggers || !first_keyword(table_.definition, {"CONFLICT"}).empty();
  return overrides ? " OR ROLLBACK" : "";
}

std::string StagedRows::statement() const {
  // Without its schema, the rowid of a table named "new" or "old" would be the trigger's.
  const std::string is_own_row = has_key("main." + target_, "NEW");
  if (action_ == Action::remove)
    return fmt::format("  DELETE FROM {} WHERE {};\n", target_, is_own_row);
  const std::string_view policy = conflict_policy();
  if (action_ == Action::insert) {
    return rollback_if(fmt::format("EXISTS (SELECT 1 FROM main.{} AS p WHERE {})", target_,
                                   has_key("p", "NEW")),
                       fmt::format("in {}, {}", target_, kKeyInUse)) +
           fmt::format("  INSERT{} {};\n", policy, insertion());
  }
  std::vector<std::string> terms;
  for (const std::size_t i : table_.changed_columns)
    terms.push_back(fmt::format("{} = NEW.before_{}", column(i), i));
  return fmt::format("  UPDATE{} {} SET {}\n    WHERE {};\n", policy, target_,
                     fmt::join(terms, ", "), is_own_row);
}

// A trigger may read the row's parent. Within a table or a cycle, that may not be back yet.
std::string StagedRows::checks_of_parents() const {
  std::string sql;
  if (action_ == Action::remove || table_.trigger_words.empty()) return sql;
  for (const ForeignKey& key : plan_.foreign_keys) {
    if (!equal_ignoring_case(key.child, table_.difference->name)) continue;
    sql += rollback_if(
        fmt::format("EXISTS (SELECT 1 FROM main.{} AS t WHERE {} AND {})", target_,
                    has_key("t", "NEW"), key.dangles()),
        fmt::format("triggers would fire for a row of {} while its parent in {} is missing",
                    target_, quoted_name(key.parent)));
  }
  return sql;
}

std::string StagedRows::correcting_trigger() const {
  if (correct().empty()) return "";
  std::string steps;
  // One column at a time, so that no UPDATE OF another column fires.
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    if (std::ranges::count(layout_.key, i, &RowLayout::KeyPart::column) != 0) continue;
    steps += fmt::format(
        "  UPDATE{0} {1} SET {2} = NEW.before_{3}\n"
        "    WHERE {4} AND main.{1}.{2} IS NOT NEW.before_{3} COLLATE BINARY;\n",
        conflict_policy(), target_, column(i), i, has_key("main." + target_, "NEW"));
  }
  if (steps.empty()) return "";
  return fmt::format(
      "CREATE TEMP TRIGGER {0}_again AFTER UPDATE OF before_0 ON {0} BEGIN\n{1}END;\n", name_,
      steps);
}

std::string StagedRows::correct() const {
  if (action_ == Action::remove || !plan_.fires_triggers) return "";
  return "  UPDATE " + name_ + " SET before_0 = before_0;\n";
}

std::string StagedRows::definition() const {
  std::string before;
  std::string after;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    if (action_ != Action::remove) before += fmt::format(", before_{}", i);
    if (action_ != Action::insert) after += fmt::format(", after_{}", i);
  }
  return fmt::format(
      "CREATE TEMP TABLE {0} (row_id{1}{2});\n"
      "CREATE TEMP TRIGGER {0}_row AFTER UPDATE OF row_id ON {0} BEGIN\n{3}END;\n{4}",
      name_, before, after, statement() + checks_of_parents(), correcting_trigger());
}

void StagedRows::append_row(std::string& sql, const DecodedRow* before,
                            const DecodedRow* after) const {
  sql += "(" + std::to_string((action_ == Action::insert ? before : after)->rowid);
  for (const DecodedRow* row : {before, after}) {
    if (row == nullptr) continue;
    for (const Value& value : row->values)
      append_exact_literal(sql.append(", "), value, table_.difference->after.image.encoding());
  }
  sql += ')';
}

std::string StagedRows::list_conflicts() const {
  std::string keys;
  std::string has_same_key;
  for (const RowLayout::KeyPart& part : layout_.key) {
    const std::string key = staged_key(part.column);
    keys += fmt::format(
        ",\n  CASE WHEN quote({0}) GLOB '*[^ -~]*' THEN hex({0}) ELSE quote({0}) END AS {1}",
        "s." + key, column(part.column));
    has_same_key += is_exactly(part.column, key);
  }
  const bool inserts = action_ == Action::insert;
  return fmt::format(
      "SELECT {} AS conflict{}\n  FROM {} AS s WHERE {} LIMIT 20;\n",
      quoted_text(fmt::format("In {}, {}", target_, inserts ? kKeyInUse : kRowWritten)), keys,
      name_, inserts ? row_exists(has_same_key) : "NOT " + row_exists(has_values("after")));
}

// A name may have passed to another column, as when a migration changes a unit. Only columns that
// were added at the end leave no doubt.
std::string StagedRows::lacks_columns() const {
  std::vector<std::string> places;
  for (const RowLayout::Column& each :
       layout_.columns | std::views::drop(layout_.has_primary_key ? 0 : 1))
    places.push_back(fmt::format("({}, {})", places.size(), quoted_text(each.name)));
  return fmt::format(
      "(SELECT count(*) FROM pragma_table_info({}, 'main')\n"
      "      WHERE (cid, name) IN (VALUES {})) <> {}",
      quoted_text(table_.difference->name), fmt::join(places, ", "), places.size());
}

std::string StagedRows::checks_before() const {
  std::string sql = rollback_if(fmt::format("(SELECT count(*) FROM {}) <> {}", name_, count()),
                                "the script is incomplete");
  sql += rollback_if(lacks_columns(),
                     fmt::format("the columns of {} have been altered since", target_));
  if (action_ == Action::insert) return sql;
  sql += rollback_if(for_any("NOT " + row_exists(has_values("after"))),
                     fmt::format("in {}, {}", target_, kRowWritten));
  if (action_ == Action::update) return sql;
  // A newer column may have data that the check above has not seen.
  std::string definition;
  append_exact_literal(definition, table_.definition, table_.difference->after.image.encoding());
  return sql +
         rollback_if("NOT EXISTS (SELECT 1 FROM main.sqlite_master WHERE sql = " + definition + ")",
                     target_ + " has been altered since");
}

std::string StagedRows::changes_parent_of(const ForeignKey& key) const {
  std::vector<std::string> terms;
  for (const ForeignKey::Part& part : key.parts) {
    const auto found = std::ranges::find_if(layout_.columns, [&](const RowLayout::Column& each) {
      return equal_ignoring_case(each.name, part.parent);
    });
    // A generated column may change with any other.
    if (found == layout_.columns.end()) return "1";
    terms.push_back(fmt::format("p.{} IS NOT s.before_{}", quoted_name(found->name),
                                found - layout_.columns.begin()));
  }
  return fmt::format("({})", fmt::join(terms, " OR "));
}

// Without triggers, the count of all changes reveals a cascade. With them, it tells nothing.
std::string StagedRows::checks_of_children() const {
  if (action_ == Action::insert || !plan_.fires_triggers) return "";
  const bool removes = action_ == Action::remove;
  std::string sql = rollback_if(
      has_newer_action(table_.difference->name, removes ? "delete" : "update", plan_.foreign_keys),
      "a newer foreign key refers to " + target_);
  for (const ForeignKey& key : plan_.foreign_keys) {
    if (!equal_ignoring_case(key.parent, table_.difference->name)) continue;
    if (!removes && !update_resets_children(key, plan_.foreign_keys)) continue;
    const std::string is_affected =
        has_key("p", "s") + (removes ? "" : " AND " + changes_parent_of(key));
    const std::string child = quoted_name(key.child);
    sql += rollback_if(
        fmt::format("EXISTS (SELECT 1 FROM main.{} AS t, main.{} AS p, {} AS s WHERE {} AND {})",
                    child, target_, name_, key.matches(), is_affected),
        fmt::format("{} refers to a row that would be {} {}", child,
                    removes ? "deleted from" : "changed in", target_));
  }
  return sql;
}

std::string StagedRows::checks_after() const {
  const std::string is_wrong = action_ == Action::remove
                                   ? row_exists(has_values("after"))
                                   : "NOT " + row_exists(has_values("before"));
  return rollback_if(for_any(is_wrong), "a trigger or a constraint keeps " + target_ +
                                            " from getting its earlier rows");
}

}  // namespace quorate::diff
