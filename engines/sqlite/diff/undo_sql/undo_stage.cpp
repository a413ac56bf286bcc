#include "engines/sqlite/diff/undo_sql/undo_stage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "base/util/quoting.hpp"

namespace quorate::diff {
namespace {

constexpr std::string_view kRefusedByConstraint =
    "a constraint refuses a row, as when a newer one has its UNIQUE value";

const TextTable* text_table_of(const UndoPlan& plan, std::size_t table) {
  const auto found = plan.text_tables.find(plan.tables[table].difference->name);
  return found == plan.text_tables.end() ? nullptr : &found->second;
}

}  // namespace

UndoStage::UndoStage(const UndoPlan& plan, std::size_t table, Action action, std::uint64_t last_id,
                     Conflicts& conflicts)
    : StagedRows(plan.tables[table], table, action),
      plan_(plan),
      conflicts_(conflicts),
      last_id_(last_id),
      texts_(text_table_of(plan, table)),
      title_(texts_ == nullptr ? table_.difference->name : texts_->name) {}

std::string UndoStage::id_of(const std::string& staged) const {
  return fmt::format("{}.rowid + {}", staged, last_id_);
}

std::string UndoStage::leave_where(const std::string& condition, std::string_view what) const {
  return fmt::format("  INSERT INTO _reversal_leave SELECT {}, {} FROM {} AS s\n    WHERE {};\n",
                     id_of("s"), cause(what), name_, condition);
}

std::string UndoStage::shown_key() const {
  std::vector<std::string> parts;
  parts.reserve(layout_.key.size());
  for (const RowLayout::KeyPart& part : layout_.key) {
    const std::string& name = texts_ ? texts_->columns[0] : layout_.columns[part.column].name;
    parts.push_back(quoted_text(name + "=") + " || " + shown_value("s." + staged_key(part.column)));
  }
  return fmt::format("{}", fmt::join(parts, " || ' ' || "));
}

std::string UndoStage::statement_for_texts() const {
  const std::string table = quoted_name(texts_->name);
  if (action_ == Action::remove) return "DELETE FROM " + table + " WHERE rowid = NEW.row_id";
  std::vector<std::string> names;
  std::vector<std::string> values;
  for (std::size_t i = action_ == Action::insert ? 0 : 1; i < layout_.columns.size(); ++i) {
    names.push_back(quoted_name(texts_->columns[i]));
    values.push_back(fmt::format("NEW.before_{}", i));
  }
  return fmt::format(fmt::runtime(action_ == Action::insert
                                      ? "INSERT INTO {} ({}) VALUES ({})"
                                      : "UPDATE {} SET ({}) = ({}) WHERE rowid = NEW.row_id"),
                     table, fmt::join(names, ", "), fmt::join(values, ", "));
}

// Both policies override a table's ON CONFLICT REPLACE, which would delete a newer row.
std::string UndoStage::statement() const {
  if (texts_ != nullptr) return statement_for_texts();
  if (action_ == Action::remove) return deletion();
  const bool inserts = action_ == Action::insert;
  const bool stops = plan_.triggers.at(title_).cannot_ignore.contains(
      inserts ? TriggerText::Event::insert : TriggerText::Event::update);
  return fmt::format("{} OR {} {}", inserts ? "INSERT" : "UPDATE", stops ? "ROLLBACK" : "IGNORE",
                     inserts ? insertion() : assignment());
}

std::string UndoStage::definition() const {
  // A cascade may have deleted the row already.
  std::string steps =
      fmt::format("  {};\n  INSERT INTO _reversal_done SELECT {}{};\n", statement(), id_of("NEW"),
                  action_ == Action::remove ? "" : " WHERE changes() > 0");
  // Its children in the same table come next.
  if (action_ == Action::insert) {
    steps += fmt::format("  INSERT INTO _reversal_leave SELECT {}, {} WHERE changes() = 0;\n",
                         id_of("NEW"), cause(kRefusedByConstraint));
  }
  std::string sql = fmt::format(
      "{1}CREATE TEMP TRIGGER {0}_row AFTER UPDATE OF row_id ON {0}\n  WHEN {2} BEGIN\n{3}END;\n",
      name_, creation(), Conflicts::is_open(id_of("NEW")), steps);
  if (action_ != Action::update) return sql;
  return fmt::format(
      "{1}CREATE TEMP VIEW {0}_turn AS SELECT 0 AS id;\n"
      "CREATE TEMP TRIGGER {0}_next INSTEAD OF INSERT ON {0}_turn BEGIN\n"
      "  UPDATE {0} SET row_id = row_id WHERE rowid = NEW.id;\nEND;\n",
      name_, sql);
}

std::string UndoStage::removal() const {
  return (action_ == Action::update ? "DROP VIEW IF EXISTS temp." + name_ + "_turn;\n" : "") +
         "DROP TABLE IF EXISTS temp." + name_ + ";\n";
}

// Returns more terms for `p` to be the staged row. A VACUUM gives the rowids of a table without a
// primary key to other rows, and counts as a change of the schema.
std::string UndoStage::is_same_row() const {
  if (action_ == Action::remove) return has_values("after");
  if (layout_.has_primary_key) return "";
  return fmt::format(" AND ((SELECT schema_version FROM _reversal) = {} OR 1{})",
                     static_cast<std::int32_t>(table_.difference->after.image.schema_cookie()),
                     has_values("after"));
}

std::string UndoStage::list_changed_cells(std::size_t number) const {
  const std::string present = "p." + column(number);
  const std::string before = fmt::format("s.before_{}", number);
  const std::string after = fmt::format("s.after_{}", number);
  const std::string& name = texts_ ? texts_->columns[number] : layout_.columns[number].name;
  return fmt::format(
      "  INSERT INTO _reversal_conflicts SELECT {},\n"
      "    {} || ' has ' || {}\n    || ', and had ' || {}\n"
      "    FROM {} AS s CROSS JOIN main.{} AS p WHERE s.rowid IN (SELECT id FROM "
      "_reversal_edited)\n"
      "    AND {} AND NOT {} AND NOT {};\n",
      cause(quoted_name(name) + " has been changed since"), shown_key(), shown_value(present),
      shown_value(before), name_, target_, has_key("p", "s"), is_identical(before, after),
      is_identical(present, after));
}

std::string UndoStage::merge_edits() const {
  std::vector<std::string> names;
  std::vector<std::string> values;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    const std::string present = "p." + column(i);
    names.push_back(fmt::format("before_{0}, after_{0}", i));
    values.push_back(fmt::format("CASE WHEN {} THEN {}.before_{} ELSE {} END, {}",
                                 is_identical(present, fmt::format("{}.after_{}", name_, i)), name_,
                                 i, present, present));
  }
  return fmt::format(
      "  UPDATE {} SET ({}) = (SELECT\n    {}\n    FROM main.{} AS p WHERE {})\n"
      "    WHERE rowid IN (SELECT id FROM _reversal_edited);\n",
      name_, fmt::join(names, ", "), fmt::join(values, ",\n    "), target_, has_key("p", name_));
}

std::string UndoStage::take_later_edits() const {
  std::string sql = checks_of_staging();
  if (action_ == Action::remove) return sql + check_before_removal();
  if (action_ == Action::insert) return sql;
  sql += fmt::format(
      "  DELETE FROM _reversal_edited;\n"
      "  INSERT INTO _reversal_edited SELECT rowid FROM {} AS s WHERE {};\n",
      name_, row_exists(is_same_row() + " AND NOT (1" + has_values("after") + ")"));
  const TableTriggers& triggers = plan_.triggers.at(table_.difference->name);
  for (const std::size_t i : table_.changed_columns) {
    if (!triggers.stamps.contains(i)) sql += list_changed_cells(i);
  }
  return sql + merge_edits() +
         fmt::format(
             "  INSERT INTO _reversal_notes SELECT {} || edited\n"
             "    FROM (SELECT count(*) AS edited FROM _reversal_edited) WHERE edited > 0;\n",
             quoted_text("in " + quoted_name(title_) + ", rows that keep later edits: "));
}

std::string UndoStage::leave_missing_rows() const {
  if (action_ == Action::insert) return "";
  return leave_where("NOT " + row_exists(is_same_row()),
                     action_ == Action::remove ? "an inserted row has been changed or deleted since"
                     : layout_.has_primary_key
                         ? "a changed row has been deleted since"
                         : "a changed row without a primary key is not found as it was");
}

std::string UndoStage::leave_used_keys() const {
  if (action_ != Action::insert) return "";
  return leave_where(row_exists(""), "the key of a deleted row is in use again");
}

std::string UndoStage::run() const {
  std::string all = "  UPDATE " + name_ + " SET row_id = row_id;\n";
  // Unique values that were shifted by one come back in one of the two directions.
  if (action_ == Action::update) {
    return fmt::format(
               "{1}  INSERT INTO {0}_turn SELECT rowid FROM {0} AS s WHERE {2} ORDER BY 1 DESC;\n",
               name_, all, Conflicts::is_open(id_of("s"))) +
           leave_where(Conflicts::is_open(id_of("s")), kRefusedByConstraint);
  }
  if (action_ == Action::remove || !layout_.has_rowid || layout_.is_keyed_by_rowid) return all;
  // A row that needs a new rowid must not get that of another.
  return fmt::format(
      "  UPDATE {0} SET row_id = row_id\n"
      "    WHERE NOT EXISTS (SELECT 1 FROM main.{1} AS p WHERE p.{2} = {0}.row_id);\n{3}",
      name_, target_, quoted_name(layout_.rowid_name), all);
}

std::string UndoStage::list_left_rows() const {
  return fmt::format(
      "  INSERT INTO _reversal_conflicts SELECT ifnull(l.cause, {}), {}\n"
      "    FROM _reversal_left AS l CROSS JOIN {} AS s\n"
      "    WHERE l.id > {} AND l.id <= {} AND s.rowid = l.id - {};\n",
      cause("a row depends on one that is in conflict"), shown_key(), name_, last_id_,
      last_id_ + count(), last_id_);
}

std::string UndoStage::check_written_rows() const {
  const std::string is_wrong = action_ == Action::remove
                                   ? row_exists(has_values("after"))
                                   : "NOT " + row_exists(has_values("before"));
  return rollback_if(
      for_any(id_of("s") + " NOT IN (SELECT id FROM _reversal_left) AND " + is_wrong),
      "a column's type or a foreign key keeps " + quoted_name(title_) +
          " from getting its earlier rows");
}

}  // namespace quorate::diff
