#include "engines/sqlite/diff/undo_sql/conflicts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/staged_rows.hpp"

namespace quorate::diff {

std::string_view Conflicts::definition() {
  return R"(CREATE TEMP TABLE _reversal_needs (id INTEGER, needed INTEGER, via);
CREATE INDEX temp._reversal_needs_by_id ON _reversal_needs (id, via);
CREATE INDEX temp._reversal_needs_by_needed ON _reversal_needs (needed);
CREATE TEMP TABLE _reversal_left (id INTEGER PRIMARY KEY, cause);
CREATE TEMP TABLE _reversal_done (id INTEGER PRIMARY KEY);
CREATE TEMP TABLE _reversal_edited (id INTEGER PRIMARY KEY);
CREATE TEMP TABLE _reversal_conflicts (cause, detail);
CREATE TEMP TABLE _reversal_notes (note);
CREATE TEMP VIEW _reversal_leave AS SELECT 0 AS id, '' AS cause;
CREATE TEMP TRIGGER _reversal_leaving INSTEAD OF INSERT ON _reversal_leave BEGIN
  INSERT INTO _reversal_left SELECT id, NULL FROM (WITH RECURSIVE reached (id) AS (
    SELECT NEW.id WHERE NEW.id NOT IN (SELECT id FROM _reversal_left)
    UNION SELECT n.id FROM reached CROSS JOIN _reversal_needs AS n
      WHERE n.needed = reached.id AND +n.id NOT IN (SELECT id FROM _reversal_left))
    SELECT id FROM reached);
  UPDATE _reversal_left SET cause = NEW.cause WHERE id = NEW.id AND cause IS NULL;
END;
)";
}

std::string_view Conflicts::removal() {
  return R"(DROP VIEW IF EXISTS temp._reversal_leave;
DROP TABLE IF EXISTS temp._reversal_needs;
DROP TABLE IF EXISTS temp._reversal_left;
DROP TABLE IF EXISTS temp._reversal_done;
DROP TABLE IF EXISTS temp._reversal_edited;
DROP TABLE IF EXISTS temp._reversal_conflicts;
DROP TABLE IF EXISTS temp._reversal_notes;
)";
}

std::string Conflicts::is_open(const std::string& id) {
  return fmt::format(
      "{0} NOT IN (SELECT id FROM _reversal_left) AND {0} NOT IN (SELECT id FROM _reversal_done)",
      id);
}

std::string Conflicts::cause(const std::string& table, std::string_view what) {
  const std::string text = fmt::format("in {}, {}", quoted_name(table), what);
  if (std::ranges::count(causes_, text) == 0) causes_.push_back(text);
  return quoted_text(text);
}

std::string Conflicts::refusals() const {
  std::string sql;
  for (const std::string& text : causes_) {
    sql += rollback_if(
        "EXISTS (SELECT 1 FROM _reversal_conflicts WHERE cause = " + quoted_text(text) + ")",
        text + ". With --skip-conflicts, the SQL reverses the rest and lists what it leaves");
  }
  return sql;
}

std::string Conflicts::report(bool is_complete) {
  return fmt::format(
      "SELECT 'Note: ' || note AS report FROM _reversal_notes\n"
      "  UNION ALL SELECT '{} ' || cause || ifnull(': ' || detail, '') FROM _reversal_conflicts{}\n"
      "  UNION ALL SELECT 'Conflicts: ' || count(*) FROM _reversal_conflicts;\n",
      is_complete ? "Left:" : "Conflict:", is_complete ? "" : " WHERE rowid <= 20");
}

std::string shown_value(const std::string& value) {
  return fmt::format(
      "CASE WHEN quote({0}) GLOB char(42, 91, 1, 45, 31, 127, 45, 159, 8232, 45, 8303, 93, 42) "
      "THEN 'hex ' || substr(hex({0}), 1, 80) "
      "WHEN length(quote({0})) > 80 THEN substr(quote({0}), 1, 80) || '...' ELSE quote({0}) END",
      value);
}

}  // namespace quorate::diff
