#include "engines/sqlite/diff/reversal/reversal_stage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "core/util/quoting.hpp"
#include "engines/sqlite/diff/reversal/key_actions.hpp"

namespace quorate::diff {
namespace {

constexpr std::string_view kKeyInUse = "the key of a deleted row is in use again";
constexpr std::string_view kRowWritten = "a row has been changed or deleted since";

}  // namespace

// It overrides a table's ON CONFLICT REPLACE, but also the OR REPLACE in a trigger.
std::string_view ReversalStage::conflict_policy() const {
  const bool overrides =
      !plan_.fires_triggers || !first_keyword(table_.definition, {"CONFLICT"}).empty();
  return overrides ? " OR ROLLBACK" : "";
}

std::string ReversalStage::statement() const {
  if (action_ == Action::remove) return "  " + deletion() + ";\n";
  const std::string_view policy = conflict_policy();
  if (action_ == Action::insert) {
    return rollback_if(fmt::format("EXISTS (SELECT 1 FROM main.{} AS p WHERE {})", target_,
                                   has_key("p", "NEW")),
                       fmt::format("in {}, {}", target_, kKeyInUse)) +
           fmt::format("  INSERT{} {};\n", policy, insertion());
  }
  return fmt::format("  UPDATE{} {};\n", policy, assignment());
}

// A trigger may read the row's parent. Within a table or a cycle, that may not be back yet.
std::string ReversalStage::checks_of_parents() const {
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

std::string ReversalStage::correcting_trigger() const {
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

std::string ReversalStage::correct() const {
  if (action_ == Action::remove || !plan_.fires_triggers) return "";
  return "  UPDATE " + name_ + " SET before_0 = before_0;\n";
}

std::string ReversalStage::definition() const {
  return fmt::format(
      "{1}CREATE TEMP TRIGGER {0}_row AFTER UPDATE OF row_id ON {0} BEGIN\n{2}END;\n{3}", name_,
      creation(), statement() + checks_of_parents(), correcting_trigger());
}

std::string ReversalStage::checks_before() const {
  std::string sql = checks_of_staging();
  if (action_ == Action::insert) return sql;
  sql += rollback_if(for_any("NOT " + row_exists(has_values("after"))),
                     fmt::format("in {}, {}", target_, kRowWritten));
  return action_ == Action::update ? sql : sql + check_before_removal();
}

std::string ReversalStage::list_conflicts() const {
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

std::string ReversalStage::changes_parent_of(const ForeignKey& key) const {
  std::vector<std::string> terms;
  for (const ForeignKey::Part& part : key.parts) {
    const std::optional<std::size_t> found = layout_.find_column(part.parent);
    // A generated column may change with any other.
    if (!found) return "1";
    terms.push_back(fmt::format("p.{} IS NOT s.before_{}", column(*found), *found));
  }
  return fmt::format("({})", fmt::join(terms, " OR "));
}

// Without triggers, the count of all changes reveals a cascade. With them, it tells nothing.
std::string ReversalStage::checks_of_children() const {
  if (action_ == Action::insert || !plan_.fires_triggers) return "";
  const bool removes = action_ == Action::remove;
  std::string sql = rollback_if(
      has_newer_key(
          table_.difference->name, plan_.foreign_keys,
          fmt::format("k.on_{} NOT IN ('NO ACTION', 'RESTRICT')", removes ? "delete" : "update")),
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

std::string ReversalStage::checks_after() const {
  const std::string is_wrong = action_ == Action::remove
                                   ? row_exists(has_values("after"))
                                   : "NOT " + row_exists(has_values("before"));
  return rollback_if(for_any(is_wrong), "a trigger or a constraint keeps " + target_ +
                                            " from getting its earlier rows");
}

}  // namespace quorate::diff
