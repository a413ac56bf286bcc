// Describes a database's tables to clients, and encodes the descriptions as rows, so that a
// QueryResult can carry them from the node that reads to the requester in any process.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

// Ends the declared type of a column "version" that is no counter, as in INTEGER DATA.
inline constexpr std::string_view kDataTypeSuffix = " DATA";

struct ColumnDescription {
  std::string name;
  // As declared; may be empty.
  std::string type;
  bool not_null = false;
  // SQL text of its DEFAULT.
  std::optional<std::string> default_sql = {};
  // One-based position in the primary key; 0 if it is not part of it.
  std::int64_t key_position = 0;
  // Computed from other columns, so it cannot be written.
  bool generated = false;
  // Not returned by SELECT *.
  bool hidden = false;
  // What a foreign key of this column alone refers to; both are empty if there is none.
  std::string references_table = {};
  std::string references_column = {};
  bool operator==(const ColumnDescription&) const = default;
};

struct TableDescription {
  enum class Kind : std::uint8_t {
    table,
    view,
    // A module stores its rows.
    virtual_table,
  };

  // Spelled as in its definition.
  std::string name;
  Kind kind = Kind::table;
  bool without_rowid = false;
  // Triggers may change its rows after a statement has returned them.
  bool has_triggers = false;
  // Name of the hidden integer that identifies the table's rows. Empty if that integer is the
  // primary key, if there is none, or if columns have taken all its names.
  std::string row_id = {};
  // In the table's order; empty for a broken view.
  std::vector<ColumnDescription> columns = {};
  bool operator==(const TableDescription&) const = default;

  // Returns the column with exactly this name, or null.
  const ColumnDescription* find_column(std::string_view column) const;
  // Returns the column "version" (case-insensitive) that optimistic locking uses as a counter.
  // Returns null if there is none, or if it is generated, data, or part of the primary key.
  const ColumnDescription* version_column() const;
  // Returns the columns of the primary key in key order.
  std::vector<const ColumnDescription*> primary_key() const;
};

// The schema that a reader sees at one position.
struct SchemaDescription {
  // Sorted by name.
  std::vector<TableDescription> tables;
  // Applied index that the reader saw.
  std::uint64_t index = 0;
};

// Encodes the schema, one row per column. Errors: result_too_large, if it exceeds the query's
// max_bytes.
Result<QueryResult> to_rows(const SchemaDescription& schema, const Query& query);

// Inverse of to_rows(). Errors: corrupt, for rows that to_rows() does not produce.
Result<SchemaDescription> from_rows(const QueryResult& result);

}  // namespace quorate
