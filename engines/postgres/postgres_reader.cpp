#include "engines/postgres/postgres_reader.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "base/util/ascii.hpp"
#include "core/runtime/task_end.hpp"
#include "engines/common/query_parts.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/common/whole_result.hpp"
#include "engines/postgres/postgres_rewrites.hpp"
#include "engines/postgres/postgres_text.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// One row for each column. The position in the primary key is 0 for other columns. Relations of
// extensions are found only by name.
const std::string kColumns = R"(
  SELECT c.relname, c.relkind IN ('v', 'm'), c.relhastriggers, a.attname,
         upper(format_type(a.atttypid, a.atttypmod)), a.attnotnull,
         pg_get_expr(d.adbin, d.adrelid), a.attgenerated <> '' OR a.attidentity = 'a',
         coalesce(array_position(k.conkey, a.attnum), 0),
         coalesce(r.relname, ''), coalesce(r.attname, '')
  FROM pg_class c
  JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
  LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
  LEFT JOIN pg_constraint k ON k.conrelid = c.oid AND k.contype = 'p'
  LEFT JOIN LATERAL (
    SELECT t.relname, o.attname FROM pg_constraint f JOIN pg_class t ON t.oid = f.confrelid
    JOIN pg_attribute o ON o.attrelid = t.oid AND o.attnum = f.confkey[1]
    WHERE f.conrelid = c.oid AND f.contype = 'f' AND f.conkey = ARRAY[a.attnum]
    ORDER BY f.oid LIMIT 1) r ON true
  WHERE c.relkind IN ('r', 'v', 'm', 'f', 'p') AND pg_table_is_visible(c.oid)
    AND c.relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
    AND left(c.relname, 9) <> '_cluster_' AND (c.relname = $1 OR ($1 = '' AND NOT EXISTS (
      SELECT FROM pg_depend e
      WHERE e.classid = 'pg_class'::regclass AND e.objid = c.oid AND e.deptype = 'e')))
  ORDER BY c.relname COLLATE "C", a.attnum)";

}  // namespace

PostgresCursor::PostgresCursor(std::shared_ptr<PostgresConnection> connection, Query query)
    : connection_(std::move(connection)), query_(std::move(query)) {
  head_.index = connection_->position();
}

PostgresConnection::Stop PostgresCursor::stop_at(Deadline deadline) const {
  return [this, deadline]() -> std::optional<Error> {
    const bool is_over = is_interrupted_ || std::chrono::steady_clock::now() >= deadline ||
                         (query_.is_abandoned && *query_.is_abandoned);
    if (must_task_end()) {
      return Error{.code = ErrorCode::overloaded,
                   .message = "Too many long queries are running. Retry after 1 s."};
    }
    if (!is_over) return std::nullopt;
    return Error{.code = ErrorCode::statement_timeout,
                 .message = "The query took longer than it may."};
  };
}

void PostgresCursor::send(bool asks_position, bool is_part) {
  has_asked_position_ = asks_position;
  sent_ = try_to_send(is_part);
}

Result<void> PostgresCursor::try_to_send(bool is_part) {
  const Result<PostgresText> text = read_postgres_text(query_.sql);
  if (!text) return fail(text);
  if (text->kind != PostgresKind::query && text->kind != PostgresKind::with)
    return fail(ErrorCode::forbidden_sql, "A query only reads; send writes as a transaction.");
  const auto values = match_parameters(text->placeholders, query_.parameters);
  if (!values) return fail(values);
  has_begun_ = true;
  // The functions that it calls cannot write either, and their settings end with the transaction.
  Result<void> sent = is_part ? Result<void>() : connection_->send_begin("BEGIN READ ONLY");
  if (sent) sent = connection_->send(text->sql, *values);
  if (sent && has_asked_position_) sent = connection_->ask_position();
  // Also after a refusal, so that those after it can be read.
  const Result<void> ended = is_part ? Result<void>() : connection_->send_rollback();
  const Result<void> synced = connection_->sync();
  return !sent ? sent : !ended ? ended : synced;
}

Result<void> PostgresCursor::begin() {
  if (!sent_) {
    if (has_begun_) [[maybe_unused]]
      const Result<void> finished = connection_->finish();
    return sent_;
  }
  const Result<const PGresult*> first = connection_->next_row(stop_at(query_.deadline));
  if (!first) {
    [[maybe_unused]] const Result<void> finished = connection_->finish();
    return fail(first);
  }
  row_ = *first;
  const PGresult* const described = connection_->last();
  for (int column = 0; column < PQnfields(described); ++column) {
    head_.columns.emplace_back(PQfname(described, column));
    head_.types.push_back(type_name(PQftype(described, column)));
  }
  return {};
}

Result<ResultChunk> PostgresCursor::next(const ChunkLimits& limits) {
  const PostgresConnection::Stop stop = stop_at(limits.deadline);
  ResultChunk chunk;
  ResultBudget budget(limits.rows, std::numeric_limits<std::size_t>::max());
  std::size_t bytes = 0;
  while (row_ != nullptr) {
    if (auto why = stop()) return fail(std::move(*why));
    if (rows_ == query_.max_rows) {
      chunk.truncated = true;
      connection_->cancel();
      row_ = nullptr;
      break;
    }
    Row row;
    row.reserve(head_.columns.size());
    for (int column = 0; column < PQnfields(row_); ++column)
      row.push_back(value_of(row_, 0, column));
    const std::size_t size = payload_bytes(row);
    if (size > query_.max_bytes) {
      return fail(ErrorCode::result_too_large,
                  "A row has more than " + std::to_string(query_.max_bytes) + " bytes.");
    }
    if (auto added = budget.add(row); !added) return fail(added);
    bytes += size;
    chunk.rows.push_back(std::move(row));
    ++rows_;
    const Result<const PGresult*> following = connection_->next_row(stop);
    if (!following) return fail(following);
    row_ = *following;
    const bool is_full = chunk.rows.size() == limits.rows || bytes >= limits.bytes ||
                         std::chrono::steady_clock::now() >= limits.enough;
    if (is_full) break;
  }
  chunk.last = row_ == nullptr;
  chunk.memory = budget.take_memory();
  return chunk;
}

Result<std::shared_ptr<PostgresConnection>> PostgresReader::connect(
    std::optional<std::uint64_t> min_index) {
  if (min_index && service_.has_log) {
    if (auto copy = connect(copy_, PostgresConnection::Use::read_anywhere)) {
      if (!(*copy)->is_standby()) leader_ = copy_;
      const Result<bool> is_new = (*copy)->has_reached(*min_index);
      if (is_new && *is_new) return copy;
    }
  }
  auto leader = connect(leader_, PostgresConnection::Use::read);
  if (!leader || !min_index || service_.has_log) return leader;
  // Results carry the position that their connection has seen last.
  if (auto asked = (*leader)->has_reached(*min_index); !asked) return fail(asked);
  return leader;
}

Result<std::shared_ptr<PostgresConnection>> PostgresReader::connect(
    std::shared_ptr<PostgresConnection>& connection, PostgresConnection::Use use) {
  if (connection && !connection->is_lost() && !connection->is_bloated() && connection->settle())
    return connection;
  auto opened = PostgresConnection::open(uri_, use);
  if (!opened) return fail(opened);
  connection = std::move(*opened);
  return connection;
}

Result<QueryResult> PostgresReader::query(const Query& query) {
  const auto connection = connect(query.min_index);
  if (!connection) return fail(connection);
  Result<QueryResult> result = run_parts(*connection, query);
  // A standby ends queries that stand in the way of what it has to apply.
  const bool is_copys_fault =
      *connection == copy_ && !result && (copy_->is_lost() || is_retryable(result.error().code));
  if (!is_copys_fault) return result;
  const auto leader = connect(std::nullopt);
  return leader ? run_parts(*leader, query) : result;
}

void PostgresReader::query_all(std::span<const Query* const> queries, const OnResult& done) {
  // Without an index, a query needs the leader.
  std::optional<std::uint64_t> min_index = 0;
  for (const Query* query : queries)
    min_index =
        min_index && query->min_index ? std::max(min_index, query->min_index) : std::nullopt;
  const auto connection = connect(min_index);
  // A pooler may give the session away after the first one, while the next is half sent.
  if (connection && (*connection)->is_pooled()) return Reader::query_all(queries, done);
  std::deque<PostgresCursor> cursors;
  for (const Query* query : queries) {
    if (connection) cursors.emplace_back(*connection, *query).send(must_ask_position(**connection));
  }
  bool is_good = connection.has_value();
  for (std::size_t i = 0; i < queries.size(); ++i) {
    Result<QueryResult> result =
        is_good ? read_all(**connection, cursors[i], *queries[i]) : query(*queries[i]);
    // What was sent after one that fails, or is cancelled, has to be sent again.
    is_good = is_good && result && !result->truncated;
    done(i, std::move(result));
  }
  if (connection && (is_good || (*connection)->settle())) (*connection)->unlock();
}

Result<QueryResult> PostgresReader::run_parts(const std::shared_ptr<PostgresConnection>& connection,
                                              const Query& query) const {
  if (query.others.empty()) return run(connection, query);
  constexpr const char* kBegin = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";
  static const std::string kAsk = "SELECT WHERE " + std::string(kMetRewrittenTable);
  constexpr int kMostAttempts = 3;
  Result<QueryResult> result;
  bool is_outdated = true;
  for (int i = 0; i < kMostAttempts && is_outdated; ++i) {
    if (auto begun = connection->send_begin(kBegin); !begun) return fail(begun);
    result = query_parts(query, [&](const Query& each) { return run(connection, each, true); });
    is_outdated = false;
    const auto note = [&is_outdated](const PGresult*) { is_outdated = true; };
    if (Result<void> asked = result ? connection->run(kAsk, {}, {}, note) : Result<void>(); !asked)
      result = fail(asked);
    // Also ends the transaction.
    if (auto ended = connection->settle(); !ended) return fail(ended);
  }
  if (is_outdated) result = fail(rewritten_table());
  connection->unlock();
  return result;
}

Result<QueryResult> PostgresReader::run(const std::shared_ptr<PostgresConnection>& connection,
                                        const Query& query, bool is_part) const {
  PostgresCursor cursor(connection, query);
  cursor.send(must_ask_position(*connection), is_part);
  Result<QueryResult> result = read_all(*connection, cursor, query);
  // A transaction that has failed refuses to unlock, until it is rolled back.
  if (!is_part && (result || connection->settle())) connection->unlock();
  return result;
}

Result<QueryResult> PostgresReader::read_all(PostgresConnection& connection, PostgresCursor& cursor,
                                             const Query& query) const {
  if (auto begun = cursor.begin(); !begun) return fail(begun);
  const bool is_leader = cursor.has_asked_position();
  Result<QueryResult> result = read_whole(cursor, query);
  const bool is_whole = result && !result->truncated;
  Result<void> known;
  if (is_whole && is_leader) known = connection.read_position();
  if (!is_whole) connection.cancel();
  if (auto finished = connection.finish(); !finished) return fail(finished);
  if (!result || !is_leader) return result;
  if (!is_whole || !known) {
    if (auto settled = connection.settle(); !settled) return fail(settled);
    if (auto asked = connection.has_reached(UINT64_MAX); !asked) return fail(asked);
  }
  result->index = connection.position();
  return result;
}

// Where an unquoted name would do in SQL, it does here.
Result<SchemaDescription> PostgresReader::describe_tables(const std::string& table,
                                                          Deadline deadline) {
  Result<SchemaDescription> found = describe_exactly(table, deadline);
  const std::string lower = to_lower(table);
  return found && found->tables.empty() && lower != table ? describe_exactly(lower, deadline)
                                                          : found;
}

Result<SchemaDescription> PostgresReader::describe_exactly(const std::string& table,
                                                           Deadline deadline) {
  // While there is no leader, others can still be read.
  auto connection = connect(std::nullopt);
  if (!connection) connection = connect(0);
  if (!connection) return fail(connection);
  const Value name = table;
  SchemaDescription schema;
  const auto add = [&schema](const PGresult* row) {
    const auto text = [row](int column) { return std::get<std::string>(value_of(row, 0, column)); };
    const auto flag = [row](int column) {
      return std::get<std::int64_t>(value_of(row, 0, column)) != 0;
    };
    if (schema.tables.empty() || schema.tables.back().name != text(0)) {
      using Kind = TableDescription::Kind;
      schema.tables.push_back({.name = text(0),
                               .kind = flag(1) ? Kind::view : Kind::table,
                               .without_rowid = true,
                               .has_triggers = flag(2)});
    }
    ColumnDescription column{.name = text(3),
                             .type = text(4),
                             .not_null = flag(5),
                             .key_position = std::get<std::int64_t>(value_of(row, 0, 8)),
                             .generated = flag(7),
                             .references_table = text(9),
                             .references_column = text(10)};
    if (PQgetisnull(row, 0, 6) == 0) column.default_sql = text(6);
    schema.tables.back().columns.push_back(std::move(column));
  };
  const auto stop = [deadline]() -> std::optional<Error> {
    if (std::chrono::steady_clock::now() < deadline) return std::nullopt;
    return Error{.code = ErrorCode::statement_timeout,
                 .message = "Describing the tables took longer than it may."};
  };
  if (auto read = (*connection)->run(kColumns, {&name}, stop, add); !read) return fail(read);
  return schema;
}

}  // namespace quorate
