#include "common/values/column_kind.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "base/util/ascii.hpp"
#include "engines/sqlite/values/affinity.hpp"

namespace quorate {

ColumnKind column_kind(std::string_view declared, SqlDialect dialect) {
  const std::string type = to_upper(declared);
  const auto has = [&type](std::string_view part) { return type.contains(part); };
  const bool is_sqlite = dialect == SqlDialect::sqlite;
  // A description does not say whether its table is STRICT, but ANY is meant for those.
  const Affinity affinity = affinity_of(declared, true);
  if (affinity == Affinity::blob || (!is_sqlite && has("["))) return ColumnKind::any;
  if (affinity == Affinity::text) return ColumnKind::text;
  // Such as FLOAT32(3).
  const bool is_vector = type.starts_with("FLOAT") && has("(") && type.find_first_of("( ") > 5;
  constexpr std::array kLookalikes{"POINT", "INTERVAL", "RANGE", "ENUM", "BLOB", "TEXT", "["};
  const ColumnKind other = is_sqlite ? ColumnKind::unknown : ColumnKind::any;
  if (is_vector || std::ranges::any_of(kLookalikes, has)) return other;
  if (type.starts_with("BOOL")) return ColumnKind::boolean;
  if (type.starts_with("DATE") || type.starts_with("TIMESTAMP")) return ColumnKind::date;
  // PostgreSQL has users' own types, whose names may contain those of numbers.
  if (!is_sqlite) {
    if (type == "SMALLINT" || type == "INTEGER" || type == "BIGINT") return ColumnKind::integer;
    if (type == "REAL") return ColumnKind::single_precision;
    if (type == "DOUBLE PRECISION") return ColumnKind::real;
    return type == "NUMERIC" || type.starts_with("NUMERIC(") ? ColumnKind::decimal : other;
  }
  if (affinity == Affinity::integer) return ColumnKind::integer;
  if (affinity == Affinity::real) return ColumnKind::real;
  return has("NUM") || has("DEC") || has("MONEY") ? ColumnKind::decimal : other;
}

}  // namespace quorate
