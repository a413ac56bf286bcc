// A read and its result.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/data/value.hpp"
#include "base/util/memory_budget.hpp"
#include "base/util/shared_value.hpp"
#include "protocol/sql/repetition.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

// local: this node's data as it is. leader: the leader's data as it is. linearizable: every write
// acknowledged before the read began is visible (read-index, Raft thesis §6.4).
enum class ReadConsistency { local, leader, linearizable };

using Deadline = std::chrono::steady_clock::time_point;

enum class QueryKind : std::uint8_t {
  // Runs `sql`.
  statement,
  // Describes tables, as rows in the format of protocol/sql/table_description.hpp.
  schema,
  // Reads the history of rows: see core/history/history_query.hpp.
  history,
  // Reads pages for a mount: see protocol/pages/page_query.hpp.
  pages,
  // Reads a volume: see core/volumes/volume_results.hpp. Only once all members know volumes.
  volume,
};

// Shows these tables as they were at an earlier index, from their history. The statement must read
// no others. Additional error: precondition_failed, if the history does not lead back that far; its
// `params_index` is then the oldest index that can be read.
struct AsOf {
  std::uint64_t index = 0;
  std::vector<std::string> tables;
};

struct Query {
  QueryKind kind = QueryKind::statement;
  // Exactly one read-only statement. For a schema query, the name of a table, or empty for all
  // tables.
  std::string sql;
  Parameters parameters;
  // A longer result is cut off there and marked as truncated.
  std::size_t max_rows = 100'000;
  // A larger result fails with result_too_large.
  std::size_t max_bytes = 64UL * 1024 * 1024;
  // The statement is interrupted at this time and fails with statement_timeout.
  Deadline deadline = Deadline::max();
  // Once set, the statement is interrupted in the same way.
  std::shared_ptr<const std::atomic<bool>> is_abandoned = {};
  // What it may read. Without them, it may read everything that clients can read.
  SharedValue<Rights> rights = {};
  // If the accounts have changed since, the node that runs it replaces the rights.
  SharedValue<Login> login = {};
  // For a database that replicates itself: any of its copies may answer that has reached this
  // index. nullopt: it must be the one with all commits.
  std::optional<std::uint64_t> min_index = {};
  // For a read of a transaction that may write later. Only its clock and seed count.
  std::optional<Repetition> repetition = {};
  // Statements that see the same moment. Of these, only `sql`, `parameters`, `max_rows` and
  // `repetition` count.
  std::vector<Query> others = {};
  // Not 0: a random number. Queries that share it see the same moment, until
  // Database::end_moment(), if they run in this process and its node can afford that. Their
  // QueryResult::index tells.
  std::uint64_t moment = 0;
  std::optional<AsOf> as_of = {};
};

struct QueryResult {
  std::vector<std::string> columns;
  // Declared column types in upper case; "" for expressions without one.
  std::vector<std::string> types;
  std::vector<Row> rows;
  // max_rows was reached, and there was at least one more row.
  bool truncated = false;
  // Applied index that the read saw.
  std::uint64_t index = 0;
  // Approximate upper bound of its length as JSON; 0 if unknown.
  std::size_t written_bytes = 0;
  // Memory taken by the result, including its JSON form.
  MemoryShare memory = {};
  // Of Query::others, in the same order.
  std::vector<QueryResult> others = {};
};

// The start of a result that is read in chunks.
struct ResultHead {
  std::vector<std::string> columns;
  // As in QueryResult.
  std::vector<std::string> types;
  // Applied index that the read saw.
  std::uint64_t index = 0;
};

// A chunk of such a result.
struct ResultChunk {
  std::vector<Row> rows;
  bool last = false;
  // Only in the last chunk: max_rows was reached, and there was at least one more row.
  bool truncated = false;
  // Memory taken by the chunk, including its JSON form.
  MemoryShare memory = {};
};

// A chunk ends with the row that reaches one of the first three limits.
struct ChunkLimits {
  std::size_t rows = 1'000;
  // Bytes of values.
  std::size_t bytes = 128UL * 1024;
  // From this time on, a chunk ends as soon as it has a row.
  Deadline enough = Deadline::max();
  // The statement is interrupted at this time and fails with statement_timeout.
  Deadline deadline = Deadline::max();
};

}  // namespace quorate
