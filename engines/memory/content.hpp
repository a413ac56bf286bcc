// The content of a memory database: tables of rows, with single-column constraints. MemoryContent
// is a value type; its copies are cheap and independent.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/ascii.hpp"
#include "base/util/persistent_map.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/common/value_digest.hpp"
#include "engines/memory/compare.hpp"

namespace quorate {

struct ColumnDefinition {
  std::string name;
  // The declared type, in upper case. Values are not converted to it.
  std::string type;
  bool primary_key = false;
  bool not_null = false;
  // Also set for a primary key that is not the rowid.
  bool unique = false;
};

struct TableDefinition {
  // In its original case.
  std::string name;
  std::vector<ColumnDefinition> columns;
  // The CREATE TABLE statement.
  std::string sql;

  // Returns the index of the column, or nullopt if there is none. Ignores case.
  std::optional<std::size_t> find_column(std::string_view column) const;
  // Returns the index of the INTEGER PRIMARY KEY, which is the rowid itself, or nullopt.
  std::optional<std::size_t> rowid_column() const;
};

struct MemoryTable {
  using SharedRow = std::shared_ptr<const Row>;

  std::shared_ptr<const TableDefinition> definition;
  // Keyed by rowid.
  PersistentMap<std::int64_t, SharedRow> rows;
  // For each column, the rowids by value; empty if the column is not unique.
  std::vector<PersistentMap<Value, std::int64_t, ValueLess>> unique;
  // The sum of stored_bytes() over the rows.
  std::uint64_t bytes = 0;
};

// Returns what a row counts for in the size of a database.
std::uint64_t stored_bytes(const Row& row);

// An outcome that is stored under a key until ClusterMeta::elapsed_us reaches `expires_us`.
struct MemoryOutcome {
  std::int64_t expires_us = 0;
  std::string bytes;
};

// Up to which entry each part of the content is durable, see memory_parts.hpp.
struct PartIndexes {
  std::uint64_t copy = 0;
  std::uint64_t state = 0;
  std::uint64_t checksums = 0;
};

struct MemoryContent {
  // Keyed by table name in lower case.
  PersistentMap<std::string, MemoryTable> tables;
  std::optional<ClusterMeta> meta;
  // Keyed by idempotency key.
  PersistentMap<std::string, MemoryOutcome> outcomes;
  // Nullopt if all parts are as of `meta->applied`.
  std::optional<PartIndexes> torn;
};

// Returns true for names that are reserved for Quorate.
bool is_cluster_name(std::string_view name);

// Rowids of rows that may have changed, keyed by table name in lower case.
using TouchedRows = std::map<std::string, std::set<std::int64_t>>;

// Changes the rows of a table, enforces its constraints, and records which rows were touched.
class TableWriter {
 public:
  TableWriter(MemoryTable& table, TouchedRows& touched)
      : table_(table), touched_(touched[to_lower(table.definition->name)]) {}

  // Returns the rowid. With `replace`, deletes conflicting rows. Errors: constraint_failed,
  // sql_error (the INTEGER PRIMARY KEY is not an integer).
  Result<std::int64_t> insert(Row row, bool replace);
  // Errors: those of insert(); the row is then unchanged.
  Result<void> update(std::int64_t id, Row row);
  void remove(std::int64_t id);
  // Writes a row as it is on another node, and deletes any rows that conflict with it.
  void overwrite(std::int64_t id, Row row);

 private:
  Result<std::int64_t> choose_id(const Row& row) const;
  Result<void> check_not_null(const Row& row) const;
  Result<void> make_room(const Row& row, std::int64_t id, std::optional<std::int64_t> self,
                         bool replace);
  std::unexpected<Error> failed_at(std::size_t column, const char* kind, const char* what) const;
  std::unexpected<Error> not_unique(std::size_t column) const;
  void put(std::int64_t id, Row row);
  void drop(std::int64_t id);

  MemoryTable& table_;
  std::set<std::int64_t>& touched_;
};

// Adds the definitions of all tables to a digest, in name order.
void feed_schema(const MemoryContent& content, ValueDigest& digest);

// Returns the size of the definitions and rows.
std::uint64_t content_bytes(const MemoryContent& content);

ContentDigest digest_content(const MemoryContent& content);

}  // namespace quorate
