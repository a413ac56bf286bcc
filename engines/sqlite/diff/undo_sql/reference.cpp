#include "engines/sqlite/diff/undo_sql/reference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/earlier_parents.hpp"

namespace quorate::diff {

using enum StagedRows::Action;

Reference::Reference(const UndoPlan& plan, std::size_t key, const std::vector<UndoStage>& stages,
                     Conflicts& conflicts)
    : plan_(plan),
      key_(plan.foreign_keys[key]),
      number_(key + 1),
      name_(fmt::format("_reversal_keys_{}", number_)),
      conflicts_(conflicts),
      changed_(plan, key_, name_, stages) {
  if (key_.parts.front().parent.empty()) return;
  for (const UndoStage& stage : stages) {
    const std::string& table = stage.table().difference->name;
    if (equal_ignoring_case(table, key_.parent))
      add_side(stage, &ForeignKey::Part::parent, parents_);
    if (table == key_.child) add_side(stage, &ForeignKey::Part::child, children_);
  }
}

void Reference::add_side(const UndoStage& stage, std::string ForeignKey::Part::* name,
                         std::vector<Side>& sides) const {
  const ReversedTable& table = stage.table();
  Side side{.stage = stage, .columns = columns_of_key(table.difference->before.layout, key_, name)};
  const auto may_differ = [&](std::size_t column) {
    return stage.action() != update || table.changed_columns.contains(column);
  };
  if (std::ranges::any_of(side.columns, may_differ)) sides.push_back(std::move(side));
}

bool Reference::restores_children() const {
  return std::ranges::any_of(children_,
                             [](const Side& each) { return each.stage.action() != remove; });
}

bool Reference::removes_parents() const {
  return std::ranges::any_of(parents_,
                             [](const Side& each) { return each.stage.action() != insert; });
}

void Reference::write_definition(const ScriptSink& write) const {
  write(
      fmt::format("CREATE TEMP TABLE {0} (id, comes, {1});\nCREATE INDEX temp.{0}_by_key ON {0} "
                  "(comes, {2});\n",
                  name_, key_columns(key_), key_names(key_)));
  if (restores_children())
    changed_.write_definition(*children_.front().stage.table().difference, write);
}

std::string Reference::removal() const {
  return fmt::format("DROP TABLE IF EXISTS temp.{};\nDROP TABLE IF EXISTS temp.{};\n", name_,
                     changed_.name());
}

std::string Reference::key_differs(const Side& side) const {
  if (side.stage.action() != update) return "1";
  std::string terms;
  for (std::size_t i = 0; i < side.columns.size(); ++i) {
    terms += fmt::format("{0}s.before_{1} IS NOT s.after_{1} COLLATE {2}", i == 0 ? "(" : " OR ",
                         side.columns[i], quoted_name(key_.parts[i].collation));
  }
  return terms + ")";
}

// For the row `k` of the keys.
std::string Reference::matches(const Side& side, std::string_view state) const {
  std::string terms = fmt::format("k.comes = {}", state == "before" ? 1 : 0);
  for (std::size_t i = 0; i < side.columns.size(); ++i)
    terms += fmt::format(" AND k.key_{} = +s.{}_{}", i, state, side.columns[i]);
  return terms;
}

std::string Reference::link_rows() const {
  std::string sql = restores_children() ? changed_.drop_unchanged() : "";
  const auto for_each_state = [](const std::vector<Side>& sides, const auto& visit) {
    for (const Side& side : sides) {
      if (side.stage.action() != remove) visit(side, std::string_view("before"));
      if (side.stage.action() != insert) visit(side, std::string_view("after"));
    }
  };
  for_each_state(parents_, [&](const Side& side, std::string_view state) {
    std::string values;
    for (const std::size_t column : side.columns) values += fmt::format(", s.{}_{}", state, column);
    sql += fmt::format("  INSERT INTO {} SELECT {}, {}{} FROM {} AS s WHERE {};\n", name_,
                       side.stage.id_of("s"), state == "before" ? 1 : 0, values, side.stage.name(),
                       key_differs(side));
  });
  for_each_state(children_, [&](const Side& side, std::string_view state) {
    const std::string id = side.stage.id_of("s");
    sql += fmt::format(
        "  INSERT INTO _reversal_needs SELECT {} FROM {} AS s CROSS JOIN {} AS k\n"
        "    WHERE {} AND {};\n",
        state == "before" ? id + ", k.id, NULL" : fmt::format("k.id, {}, {}", id, number_),
        side.stage.name(), name_, key_differs(side), matches(side, state));
  });
  return sql;
}

std::string Reference::leave_orphans(const Side& child) const {
  std::string has_values = key_differs(child);
  std::string is_parent = "1";
  std::string is_changed = "1";
  for (std::size_t i = 0; i < child.columns.size(); ++i) {
    has_values += fmt::format(" AND s.before_{} IS NOT NULL", child.columns[i]);
    is_parent += fmt::format(" AND p.{} = +s.before_{}", quoted_name(key_.parts[i].parent),
                             child.columns[i]);
    is_changed += fmt::format(" AND w.key_{} = +s.before_{}", i, child.columns[i]);
  }
  const std::string parent = "a row's parent in " + quoted_name(key_.parent);
  const std::string orphans = child.stage.leave_where(
      fmt::format("{}\n    AND NOT EXISTS (SELECT 1 FROM {} AS k WHERE {})\n"
                  "    AND NOT EXISTS (SELECT 1 FROM main.{} AS p WHERE {})",
                  has_values, name_, matches(child, "before"), quoted_name(key_.parent), is_parent),
      parent + " is missing");
  return orphans +
         child.stage.leave_where(
             fmt::format("{} AND EXISTS (SELECT 1 FROM {} AS w WHERE {})", has_values,
                         changed_.name(), is_changed),
             parent + " has changed, and may be another row (search the SQL for \"only edited\")");
}

std::string Reference::leave_rows() const {
  std::string sql;
  for (const Side& child : children_) {
    if (child.stage.action() != remove) sql += leave_orphans(child);
  }
  const bool has_children = plan_.comparison.later_schema().find(key_.child) != nullptr ||
                            std::ranges::count(plan_.early, key_.child, &Definition::name) != 0;
  if (!removes_parents() || !has_children) return sql;
  std::string is_child = "k.comes = 0";
  for (std::size_t i = 0; i < key_.parts.size(); ++i)
    is_child += fmt::format(" AND k.key_{} = +t.{}", i, quoted_name(key_.parts[i].child));
  // The parent has more children than go with it.
  return sql +
         fmt::format(
             "  INSERT INTO _reversal_leave SELECT k.id, {}\n"
             "    FROM main.{} AS t CROSS JOIN {} AS k WHERE {} GROUP BY k.id HAVING count(*) >\n"
             "    (SELECT count(*) FROM _reversal_needs AS n WHERE n.id = +k.id AND n.via = {});\n",
             conflicts_.cause(key_.parent,
                              quoted_name(key_.child) + " refers to a key that would be gone"),
             quoted_name(key_.child), name_, is_child, number_);
}

}  // namespace quorate::diff
