#include "server/rows/row_version.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "base/util/ascii.hpp"
#include "common/values/column_kind.hpp"

namespace quorate {

bool has_counter(const TableDescription& table, SqlDialect dialect) {
  const ColumnDescription* const column = table.version_column();
  return table.kind == TableDescription::Kind::table && column != nullptr &&
         (dialect == SqlDialect::sqlite || is_numeric(column_kind(column->type, dialect)));
}

VersionKind version_kind(const ColumnDescription& column) {
  const std::string type = to_upper(column.type);
  if (type.contains("INT")) return {};
  constexpr std::array kFractions{"REAL", "FLOA", "DOUB", "NUM", "DEC"};
  const std::string initial = to_upper(column.default_sql.value_or("NULL"));
  return {.may_hold_data = true,
          .has_fractions = std::ranges::any_of(
              kFractions, [&](const char* part) { return type.contains(part); }),
          .has_own_default =
              initial != "NULL" && initial.find_first_not_of("0123456789'") != std::string::npos};
}

bool is_version_data(const VersionKind& kind, const Value& value) {
  if (!kind.may_hold_data || std::holds_alternative<Null>(value) ||
      std::holds_alternative<std::int64_t>(value))
    return false;
  if (const auto* const real = std::get_if<double>(&value)) return std::trunc(*real) != *real;
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr) return true;
  std::int64_t number = 0;
  std::from_chars(text->data(), text->data() + text->size(), number);
  return std::to_string(number) != *text;
}

std::string if_counter(const VersionKind& kind, const std::string& value,
                       const std::string& counted) {
  if (!kind.may_hold_data) return counted;
  const std::string whole = "CAST(" + value + " AS BIGINT)";
  const std::string differs = kind.has_fractions
                                  ? value + " <> " + whole
                                  : "CAST(" + value + " AS TEXT) <> CAST(" + whole + " AS TEXT)";
  return "CASE WHEN " + differs + " THEN " + value + " ELSE " + counted + " END";
}

}  // namespace quorate
