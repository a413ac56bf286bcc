#include "engines/sqlite/diff/undo_sql/schema_steps.hpp"

#include <fmt/format.h>

#include <functional>
#include <ranges>

#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"
#include "engines/sqlite/diff/undo_sql/staged_rows.hpp"

namespace quorate::diff {
namespace {

// Outside a transaction, a SAVEPOINT begins one.
std::string for_each_object(const std::vector<Definition>& objects, const auto& statement) {
  std::string sql;
  for (const Definition& object : objects)
    sql.append("SAVEPOINT reversal; ").append(std::invoke(statement, object));
  return sql;
}

}  // namespace

std::string SchemaSteps::check_created(const std::vector<Definition>& objects) const {
  std::string sql;
  for (const Definition& object : objects) {
    sql += rollback_if("NOT " + object.exists(encoding_),
                       object.title() + " has another definition now, or could not be created");
  }
  return sql;
}

std::string SchemaSteps::has_other_trigger(const std::string& table,
                                           const std::vector<Definition>& known) const {
  std::string sql = fmt::format(
      "(SELECT count(*) FROM main.sqlite_master\n"
      "      WHERE type = 'trigger' AND tbl_name = {} COLLATE NOCASE) > 0",
      quoted_text(table));
  for (const Definition& trigger : known) sql += "\n      + " + trigger.exists(encoding_);
  return sql;
}

std::string SchemaSteps::create_early() const {
  return for_each_object(plan_.early, &Definition::creation);
}

// The application may have created a dropped table again, with its triggers.
std::string SchemaSteps::check_before() const {
  std::string sql = check_created(plan_.early);
  for (const TableTriggers& triggers : plan_.triggers | std::views::values) {
    sql += rollback_if(
        has_other_trigger(triggers.table, triggers.final),
        "a trigger of " + quoted_name(triggers.table) + " has been created or changed since");
    for (const Definition& trigger : triggers.present) {
      sql += rollback_if("NOT " + trigger.exists(encoding_),
                         trigger.title() + " has been dropped since");
    }
  }
  return sql;
}

std::string SchemaSteps::replace_triggers() const {
  std::string sql;
  for (const TableTriggers& triggers : plan_.triggers | std::views::values) {
    if (!triggers.is_replaced) continue;
    sql += for_each_object(triggers.final, &Definition::removal);
    sql += for_each_object(triggers.interim, &Definition::creation);
  }
  return sql;
}

std::string SchemaSteps::check_interim() const {
  std::string sql;
  for (const TableTriggers& triggers : plan_.triggers | std::views::values) {
    if (!triggers.is_replaced) continue;
    sql += rollback_if(has_other_trigger(triggers.table, triggers.interim),
                       "the triggers of " + quoted_name(triggers.table) + " could not be dropped");
    sql += check_created(triggers.interim);
  }
  return sql;
}

std::string SchemaSteps::create_late() const {
  std::string sql;
  for (const TableTriggers& triggers : plan_.triggers | std::views::values) {
    if (!triggers.is_replaced) continue;
    sql += for_each_object(triggers.interim, &Definition::removal);
    sql += for_each_object(triggers.final, &Definition::creation);
  }
  return sql + for_each_object(plan_.late, &Definition::creation);
}

std::string SchemaSteps::check_after() const {
  std::string sql = check_created(plan_.late);
  for (const TableTriggers& triggers : plan_.triggers | std::views::values) {
    if (triggers.is_replaced) sql += check_created(triggers.final);
  }
  return sql;
}

// https://sqlite.org/autoinc.html allows these writes.
std::string SchemaSteps::raise_counters() const {
  std::string sql;
  for (const auto& [table, highest] : plan_.counters) {
    std::string name;
    append_exact_literal(name, table, encoding_);
    sql += fmt::format(
        "  UPDATE sqlite_sequence SET seq = max(seq, {1}) WHERE name = {0};\n"
        "  INSERT INTO sqlite_sequence SELECT {0}, {1} WHERE changes() = 0;\n",
        name, highest);
  }
  return sql;
}

}  // namespace quorate::diff
