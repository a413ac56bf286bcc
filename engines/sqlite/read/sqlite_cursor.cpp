#include "engines/sqlite/read/sqlite_cursor.hpp"

#include <utility>

#include "engines/common/result_budget.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/checks/checked_vfs.hpp"
#include "engines/sqlite/pages/layout/own_row.hpp"

namespace quorate {
namespace {

// 1 MiB. Many cursors can be open at once, and each reads most pages only once.
constexpr const char* kSmallCache = "PRAGMA cache_size = -1024";

}  // namespace

SqliteCursor::SqliteCursor(std::shared_ptr<const DatabaseFile> file, Query query)
    : file_(std::move(file)),
      query_(std::move(query)),
      connection_(file_->path, Connection::Access::read, file_->vfs->name()) {
  connection_.report_to(*file_->activity);
  file_->check_inode();
  connection_.database().exec(kSmallCache);
  connection_.guard().begin(file_->limits_of(query_));
}

SqliteCursor::~SqliteCursor() {
  if (statement_) statement_->finish();
}

Result<void> SqliteCursor::begin() {
  SQLite::Database& database = connection_.database();
  database.exec("BEGIN");
  // This is the transaction's first read, which determines what it sees.
  head_.index = pages::load_position(database).index;
  if (!file_->policy.has_own_table)
    head_.index = pages::CheckedVfs::stamped_index(connection_.handle());
  Result<CompiledStatement> compiled = CompiledStatement::compile(connection_, query_.sql);
  if (!compiled) return fail(compiled);
  if (!compiled->only_reads()) {
    return fail(ErrorCode::forbidden_sql, "A query only reads; send writes as a transaction.");
  }
  if (auto permitted = compiled->check_rights(query_.rights); !permitted) return permitted;
  statement_ = std::move(*compiled);
  const ResultNames& names = statement_->names();
  head_.columns = names.columns;
  head_.types = names.types;
  statement_->begin();
  return statement_->bind(query_.parameters);
}

Result<bool> SqliteCursor::step() {
  const Result<bool> row = statement_->step(connection_);
  has_row_ = row && *row;
  return row;
}

// Reads a row and sets `memory` to its share of the budget. That is enough for the whole chunk,
// because all rows but the last are small.
Result<Row> SqliteCursor::read_row(MemoryShare& memory) {
  ResultBudget budget(1, query_.max_bytes);
  Result<Row> row = statement_->row(budget);
  if (row) {
    if (auto added = budget.add(*row); !added) row = fail(added);
  }
  if (!row && row.error().code == ErrorCode::result_too_large) {
    row.error().message =
        "A row of the result has more than " + std::to_string(query_.max_bytes) + " bytes.";
  }
  memory = budget.take_memory();
  return row;
}

Result<ResultChunk> SqliteCursor::next(const ChunkLimits& limits) {
  connection_.guard().set_deadline(limits.deadline);
  ResultChunk chunk;
  std::size_t bytes = 0;
  if (!has_row_) {
    if (auto first = step(); !first) return fail(first);
  }
  while (has_row_) {
    if (rows_ == query_.max_rows) {
      chunk.truncated = true;
      break;
    }
    const bool enough = !chunk.rows.empty() && std::chrono::steady_clock::now() >= limits.enough;
    if (enough || chunk.rows.size() >= limits.rows || bytes >= limits.bytes) return chunk;
    Result<Row> row = read_row(chunk.memory);
    if (!row) return fail(row);
    bytes += payload_bytes(*row);
    chunk.rows.push_back(std::move(*row));
    ++rows_;
    if (auto following = step(); !following) return fail(following);
  }
  chunk.last = true;
  return chunk;
}

}  // namespace quorate
