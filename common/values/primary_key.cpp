#include "common/values/primary_key.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {

bool is_nullable_key(const ColumnDescription& column, std::span<const ColumnDescription> all) {
  if (column.key_position == 0 || column.not_null || column.generated) return false;
  const bool is_composite = std::ranges::count(all, 2, &ColumnDescription::key_position) != 0;
  return is_composite || !equal_ignoring_case(column.type, "INTEGER");
}

bool is_required_key(const ColumnDescription& column, std::span<const ColumnDescription> all) {
  return is_nullable_key(column, all) &&
         equal_ignoring_case(column.default_sql.value_or("NULL"), "NULL");
}

Error missing_key(const std::string& column) {
  return {.code = ErrorCode::constraint_failed,
          .message = "The column " + quoted_name(column) +
                     " belongs to the primary key, so each row needs a value for it.",
          .constraint = FailedConstraint{.kind = "not_null", .table = {}, .columns = {column}}};
}

}  // namespace quorate
