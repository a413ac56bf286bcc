#include "engines/sqlite/diff/undo_sql/changed_parents.hpp"

#include <fmt/format.h>

#include <utility>

#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/earlier_parents.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"

namespace quorate::diff {

std::string key_columns(const ForeignKey& key) {
  std::string columns;
  for (std::size_t i = 0; i < key.parts.size(); ++i) {
    columns += fmt::format(", key_{} {} COLLATE {}", i, key.parts[i].affinity,
                           quoted_name(key.parts[i].collation));
  }
  return columns.substr(2);
}

std::string key_names(const ForeignKey& key) {
  std::string names = "key_0";
  for (std::size_t i = 1; i < key.parts.size(); ++i) names += fmt::format(", key_{}", i);
  return names;
}

ChangedParents::ChangedParents(const UndoPlan& plan, const ForeignKey& key, std::string keys,
                               const std::vector<UndoStage>& stages)
    : plan_(plan),
      key_(key),
      stages_(stages),
      layout_(plan.comparison.earlier_schema().layout(key.parent)),
      keys_(std::move(keys)),
      name_(keys_ + "_parents") {}

const UndoStage* ChangedParents::stage(StagedRows::Action action) const {
  for (const UndoStage& each : stages_) {
    if (each.action() == action && equal_ignoring_case(each.table().difference->name, key_.parent))
      return &each;
  }
  return nullptr;
}

// A key that was missing even before the mistake counts as one that comes back.
void ChangedParents::write_definition(const TableDifference& child, const ScriptSink& write) const {
  std::string columns;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) columns += fmt::format(", was_{}", i);
  write(fmt::format(
      "CREATE TEMP TABLE {0} (is_absent, {1}{2});\nCREATE INDEX temp.{0}_by_key ON {0} ({3});\n",
      name_, key_columns(key_), columns, key_names(key_)));
  const UndoStage* const inserted = stage(StagedRows::Action::insert);
  const Row nulls(layout_.columns.size());
  std::string sql;
  const auto add = [&](const Row& key, const Row* parent) {
    sql += sql.empty() ? "INSERT INTO " + name_ + " VALUES\n  (" : ",\n  (";
    sql += parent == nullptr ? '1' : '0';
    for (const Row* const values : {&key, parent == nullptr ? &nulls : parent}) {
      for (const Value& value : *values)
        append_exact_literal(sql.append(", "), value, child.after.image.encoding());
    }
    if (sql.append(")").size() >= kStagingStatementBytes) write(std::exchange(sql, {}) + ";\n");
  };
  for_each_earlier_parent(plan_.comparison, key_, child,
                          inserted == nullptr ? nullptr : inserted->table().difference, add);
  if (!sql.empty()) write(sql + ";\n");
  write(fmt::format(
      "INSERT INTO {0} SELECT 0, 1, {2} FROM {1} WHERE is_absent;\n"
      "-- If rows of {3} were only edited, replace the 0 below with 1, or choose them by {2}.\n"
      "DELETE FROM {1} WHERE 0;\n",
      keys_, name_, key_names(key_), quoted_name(key_.parent)));
}

std::string ChangedParents::drop_restored(const UndoStage& updated) const {
  std::string pairs = fmt::format("{} AS s CROSS JOIN {} AS w WHERE 1", updated.name(), name_);
  const auto columns = columns_of_key(layout_, key_, &ForeignKey::Part::parent);
  for (std::size_t i = 0; i < columns.size(); ++i)
    pairs += fmt::format(" AND w.key_{} = +s.before_{}", i, columns[i]);
  std::string is_same;
  for (std::size_t i = first_column(); i < layout_.columns.size(); ++i) {
    is_same +=
        "\n    AND " + is_identical(fmt::format("s.before_{}", i), fmt::format("w.was_{}", i));
  }
  return fmt::format(
      "  INSERT INTO {0} SELECT {1}, 1, {2} FROM {3};\n"
      "  DELETE FROM {4} WHERE rowid IN (SELECT w.rowid FROM {3}{5});\n",
      keys_, updated.id_of("s"), key_names(key_), pairs, name_, is_same);
}

// A column that the parent has lost since is found in the outer query instead, as NULL.
std::string ChangedParents::drop_unchanged() const {
  std::string is_same;
  std::string lost;
  for (std::size_t i = first_column(); i < layout_.columns.size(); ++i) {
    const std::string column = quoted_name(layout_.columns[i].name);
    if (!is_plain_text(column)) {
      is_same += " AND 0";
      continue;
    }
    is_same += "\n    AND " + is_identical(column, fmt::format("{}.was_{}", name_, i));
    lost += ", NULL AS " + column;
  }
  std::string has_key;
  for (std::size_t i = 0; i < key_.parts.size(); ++i)
    has_key += fmt::format(" AND p.{} = +{}.key_{}", quoted_name(key_.parts[i].parent), name_, i);
  const UndoStage* const updated = stage(StagedRows::Action::update);
  return fmt::format(
             "  DELETE FROM {} WHERE ifnull((SELECT (SELECT 1{}\n"
             "    FROM main.{} AS p WHERE 1{}) FROM (SELECT NULL{})), is_absent);\n",
             name_, is_same, quoted_name(key_.parent), has_key, lost) +
         (updated == nullptr ? "" : drop_restored(*updated));
}

}  // namespace quorate::diff
