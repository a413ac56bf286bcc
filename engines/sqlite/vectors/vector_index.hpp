// CREATE INDEX i ON t (libsql_vector_idx(column, 'option=value', ...)).
//
// To SQLite, this is an index on an expression. It holds no vectors: it names what vector_top_k()
// scans, and its function refuses vectors that do not fit. A function cannot see a column's
// declared type, so the stored definition has it as a last option, 'column=F32_BLOB(3)'.
//
// All errors are sql_error.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/vectors/vector_distance.hpp"

struct sqlite3;

namespace quorate {

inline constexpr const char* kVectorIndexFunction = "libsql_vector_idx";

struct VectorIndex {
  // Both without quotes.
  std::string table;
  std::string column;
  VectorMetric metric = VectorMetric::cosine;
  // From its last option.
  std::optional<VectorShape> shape;
  // The condition of a partial index, or empty.
  std::string condition;
  // Where the function's closing parenthesis is in the text.
  std::size_t options_end = 0;
};

// Returns nullopt unless the statement creates a vector index.
Result<std::optional<VectorIndex>> vector_index_of(std::string_view sql);

// Returns nullopt for any other option than column.
std::optional<VectorShape> shape_of_option(std::string_view option);

// Returns the declared shape of the index's column in the main database.
Result<VectorShape> declared_shape(sqlite3* database, const VectorIndex& index);

// Returns the SQL for what identifies a row of the table: its rowid, or else its primary key.
Result<std::string> row_key_of(sqlite3* database, const std::string& table);

// Checks a statement that creates a vector index, and returns it with the column's type. Returns
// nullopt if the statement can stay as it is.
Result<std::optional<std::string>> complete_vector_index(sqlite3* database, std::string_view sql);

}  // namespace quorate
