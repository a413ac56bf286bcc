#include "clients/cli/shell/files/unfit_rows.hpp"

#include <string_view>

#include "base/sql/table_constraints.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Returns null if there is none. A stream may run for longer than a query.
Result<JsonTree> first_streamed_row(ApiClient& server, const std::string& sql) {
  JsonTree row;
  const Result<void> done = server.stream_query(sql, [&row](const JsonTree& line) {
    if (line.is_array()) row = line;
    return true;
  });
  if (!done) return fail(done);
  return row;
}

}  // namespace

Result<UnfitRows> find_unfit_rows(ApiClient& server, const std::string& table,
                                  const std::string& definition,
                                  const std::vector<std::string>& not_null_columns) {
  const std::string from = " FROM " + quoted_name(table);
  UnfitRows unfit;
  std::string nulls;
  // Other builds of SQLite take IS NULL for false here.
  for (const std::string& column : not_null_columns)
    nulls +=
        (nulls.empty() ? "SELECT " : ",") + ("max(typeof(" + quoted_name(column)) + ")='null')";
  if (!nulls.empty()) {
    const Result<JsonTree> row = first_streamed_row(server, nulls + from);
    if (!row) return fail(row);
    for (std::size_t i = 0; i < row->size(); ++i) {
      if ((*row)[i] == 1) unfit.null_columns.push_back(not_null_columns.at(i));
    }
  }
  std::string checks;
  for (const std::string_view expression : check_expressions_of(definition))
    checks.append(checks.empty() ? " WHERE NOT " : " OR NOT ").append(expression);
  if (checks.empty()) return unfit;
  const Result<JsonTree> row = first_streamed_row(server, "SELECT 1" + from + checks + " LIMIT 1");
  if (!row && row.error().code != ErrorCode::sql_error) return fail(row);
  unfit.fail_check = !row || !row->is_null();
  return unfit;
}

}  // namespace quorate
