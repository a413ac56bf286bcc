#include "clients/cli/shell/files/import_target.hpp"

#include <algorithm>

#include "base/util/quoting.hpp"
#include "base/util/random_number.hpp"
#include "clients/cli/shell/printing/result_printer.hpp"

namespace quorate {

Result<ImportTarget> find_import_target(ApiClient& server, const std::string& table) {
  ImportTarget target{.table = table};
  const Result<JsonTree> answer = server.send("GET", "/v1/tables/" + url_encoded(table));
  if (!answer && answer.error().code == ErrorCode::not_found) {
    target.rows = 0;
    return target;
  }
  if (!answer) return fail(answer);
  std::vector<ColumnDescription> columns;
  for (const JsonTree& column : (*answer)["columns"]) {
    const JsonTree initial = column.value("default", JsonTree());
    columns.push_back({.name = column.value("name", ""),
                       .type = column.value("type", ""),
                       .not_null = column.value("not_null", false),
                       .default_sql = initial.is_string() ? initial.get<std::string>() : "NULL",
                       .key_position = column.value("primary_key", 0),
                       .generated = column.value("generated", false)});
  }
  target.columns = CsvTarget::of(columns, target.columns.dialect);
  target.is_view = answer->value("kind", "") == "view";
  if (target.is_view) return target;
  const Result<JsonTree> counted = server.send(
      "GET", "/v1/query?sql=" + url_encoded("SELECT count(*) FROM " + quoted_name(table)));
  if (counted) target.rows = counted->value(JsonTree::json_pointer("/rows/0/0"), std::uint64_t{0});
  return target;
}

void note_commit(ImportState& state, const JsonTree& receipt, const ImportTarget& target) {
  const std::uint64_t sent = state.sent.rows - state.committed.rows;
  const JsonTree results = receipt.value("results", JsonTree::array());
  // For a view, the server counts the rows that its triggers write.
  const bool is_counted = !target.is_view && !results.empty() && results.back().is_object();
  state.inserted += is_counted ? std::min(sent, results.back().value("rows_affected", sent)) : sent;
  state.committed = state.sent;
}

Result<ImportState> starting_state(ApiClient& server, const ImportTarget& target,
                                   std::optional<ImportState> earlier) {
  ImportState fresh{.key = "import-" + to_string(Digest{random_number(), random_number()}),
                    .table_rows = target.rows};
  if (!earlier || target.is_new()) return fresh;
  // Its last transaction may have been committed without a response.
  const Result<JsonTree> last =
      server.send("GET", "/v1/transactions/" + url_encoded(earlier->next_key()));
  if (!last && last.error().code != ErrorCode::not_found) return fail(last);
  if (last && last->value("state", "") == "committed") note_commit(*earlier, *last, target);
  if (!target.rows || !earlier->table_rows)
    return cannot_continue(*earlier, "the rows of the table cannot be counted");
  if (*target.rows == *earlier->table_rows + earlier->inserted) return *earlier;
  if (*target.rows == *earlier->table_rows || *target.rows == 0) return fresh;
  return cannot_continue(*earlier, "the table has changed since");
}

std::unexpected<Error> cannot_continue(const ImportState& earlier, const std::string& why) {
  return fail(ErrorCode::precondition_failed,
              "An earlier import of this file stopped after " + rows_text(earlier.committed.rows) +
                  ", and " + why + ". To continue after them, use .import --skip-rows " +
                  std::to_string(earlier.committed.rows) +
                  ". To import all rows, use --skip-rows 0.");
}

}  // namespace quorate
