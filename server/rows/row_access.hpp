// Database access for the handlers of tables and rows. All reference arguments must
// outlive each coroutine.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>

#include "base/json/json_value.hpp"
#include "core/cluster/database_info.hpp"
#include "core/data/answers.hpp"
#include "protocol/sql/table_description.hpp"
#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_reader.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_options.hpp"

namespace quorate {

template <typename T>
using RowAnswer = boost::asio::awaitable<Result<T>>;

// Runs a query with the consistency, index and deadline in `options`. Errors: those of
// Database::query().
RowAnswer<QueryResponse> read_rows(const DatabaseAccess& access, const RowOptions& options,
                                   Query query);

// Returns all tables, or only `table` unless it is empty. Updates `options` so that subsequent
// reads are just as consistent and see this state or a later one, without another confirmation by a
// majority. Errors: those of read_rows(); not_found if there is no such table.
RowAnswer<SchemaDescription> read_schema(const DatabaseAccess& access, RowOptions& options,
                                         const std::string& table);

// Everything that a request needs to know about the table of a row.
struct RowTable {
  TableDescription description;
  RowLayout layout;
  DatabaseId database = kMainDatabase;
};
// Returns the table named in the path. Errors: those of read_schema(); not_a_table.
RowAnswer<RowTable> find_row_table(const DatabaseAccess& access, RowOptions& options,
                                   const HttpRequest& request);
RowAnswer<RowTable> find_row_table(const DatabaseAccess& access, RowOptions& options,
                                   std::string name);

// Responds with the row that this write of a single row has left. Its RETURNING shows the row as it
// was before triggers changed it.
RowAnswer<HttpResponse> respond_with_row(const DatabaseAccess& access, const RowOptions& options,
                                         const HttpRequest& request, const RowTable& table,
                                         const WriteReceipt& receipt, bool is_created);

// A request is checked against the table as it is now, so a retry can be refused although its first
// attempt is committed. Returns the error with the outcome that holds for its Idempotency-Key.
RowAnswer<HttpResponse> refuse_unless_applied(const DatabaseAccess& access,
                                              const HttpRequest& request, Error error);

// Reads the body with all digits of its numbers, for columns that hold JSON.
RowAnswer<JsonValue> read_row_body(const JsonLimits& json_limits, const HttpRequest& request);

// Runs the statement as a transaction, with the request's Idempotency-Key if it has one. Errors:
// those of Database::write(); malformed_request for an invalid key or a mode weaker than the
// cluster's. The key is valid for all requests with options.meaning. If the statement depends on
// what the server has read, `as_sent` is the one that follows from the request alone: see
// IdempotencyKey.
RowAnswer<WriteReceipt> write_row(const DatabaseAccess& access, const RowOptions& options,
                                  const HttpRequest& request, Statement statement,
                                  std::optional<Statement> as_sent = {});
// `as_sent` is empty, or has the statements without their checks of versions.
RowAnswer<WriteReceipt> write_rows(const DatabaseAccess& access, const RowOptions& options,
                                   const HttpRequest& request, std::vector<Statement> statements,
                                   std::vector<Statement> as_sent);

}  // namespace quorate
