#include "engines/sqlite/vectors/vector_index.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

constexpr std::string_view kColumnOption = "column=";

// These tune libSQL's approximate search, and mean nothing to an exact one.
constexpr std::array<std::string_view, 7> kIgnoredOptions{
    "alpha", "compress_neighbors", "format", "insert_l", "max_neighbors", "search_l", "type"};

Result<void> read_option(const std::string& option, VectorIndex& index) {
  const std::string_view name = std::string_view(option).substr(0, option.find('='));
  const bool is_ignored = name != option && std::ranges::count(kIgnoredOptions, name) != 0;
  index.shape = shape_of_option(option);
  if (option == "metric=l2") {
    index.metric = VectorMetric::euclidean;
  } else if (option == "metric=cosine") {
    index.metric = VectorMetric::cosine;
  } else if (!index.shape && !is_ignored) {
    return fail(ErrorCode::sql_error, "A vector index has no option " + quoted_text(option) +
                                          ". Its metric is 'metric=cosine' or 'metric=l2'.");
  }
  return {};
}

bool is_index_function(const SqlToken& token, SqlLexer after) {
  return equal_ignoring_case(unquoted(token.text), kVectorIndexFunction) && after.next().is("(");
}

std::unexpected<Error> malformed_index() {
  return fail(
      ErrorCode::sql_error,
      "A vector index is not UNIQUE, and has exactly one column: CREATE INDEX name ON table "
      "(libsql_vector_idx(column, 'option=value', ...)).");
}

// Takes the lexer after the function's name.
Result<void> read_call(SqlLexer& lexer, VectorIndex& index) {
  lexer.next();
  index.column = unquoted(lexer.next().text);
  SqlToken token = lexer.next();
  for (; token.is(","); token = lexer.next()) {
    const SqlToken option = lexer.next();
    if (option.kind != SqlToken::Kind::text) return malformed_index();
    if (auto known = read_option(to_lower(unquoted(option.text)), index); !known) return known;
  }
  index.options_end = lexer.offset() - 1;
  if (!token.is(")") || !lexer.next().is(")")) return malformed_index();
  if (lexer.next().is("WHERE")) index.condition = lexer.rest();
  return {};
}

bool has_column(sqlite3* database, const std::string& table, const char* column) {
  return sqlite3_table_column_metadata(database, "main", table.c_str(), column, nullptr, nullptr,
                                       nullptr, nullptr, nullptr) == SQLITE_OK;
}

}  // namespace

Result<std::optional<VectorIndex>> vector_index_of(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken token = lexer.next();
  while (token.is(";")) token = lexer.next();
  if (!token.is("CREATE")) return std::nullopt;
  token = lexer.next();
  const bool is_unique = token.is("UNIQUE");
  if (!(is_unique ? lexer.next() : token).is("INDEX")) return std::nullopt;
  while (token && !token.is("ON")) token = lexer.next();
  VectorIndex index;
  index.table = unquoted(lexer.next().text);
  lexer.next();
  bool is_first = true;
  for (token = lexer.next(); token && !is_index_function(token, lexer); token = lexer.next())
    is_first = false;
  if (!token) return std::nullopt;
  if (is_unique || !is_first) return malformed_index();
  if (auto read = read_call(lexer, index); !read) return fail(read);
  return index;
}

std::optional<VectorShape> shape_of_option(std::string_view option) {
  if (!equal_ignoring_case(option.substr(0, kColumnOption.size()), kColumnOption))
    return std::nullopt;
  return shape_of_type(option.substr(kColumnOption.size()));
}

Result<VectorShape> declared_shape(sqlite3* database, const VectorIndex& index) {
  const char* type = nullptr;
  if (sqlite3_table_column_metadata(database, "main", index.table.c_str(), index.column.c_str(),
                                    &type, nullptr, nullptr, nullptr, nullptr) != SQLITE_OK)
    return fail(last_error(database));
  if (const auto shape = shape_of_type(type == nullptr ? "" : type)) return *shape;
  return fail(ErrorCode::sql_error,
              "A vector index needs a column of a type like F32_BLOB(3), "
              "with 1 to " +
                  std::to_string(kMaxDimensions) + " dimensions, and " + index.column +
                  " has another one.");
}

Result<std::string> row_key_of(sqlite3* database, const std::string& table) {
  if (has_column(database, table, "_rowid_")) return "_rowid_";
  return guarded([&]() -> Result<std::string> {
    constexpr int kName = 1;
    constexpr int kPlaceInKey = 5;
    std::vector<std::string> key;
    RawStatement columns(database, "PRAGMA main.table_info(" + quoted_name(table) + ')');
    while (columns.step()) {
      if (sqlite3_column_int(columns.handle(), kPlaceInKey) > 0)
        key.push_back(quoted_name(columns.bytes(kName)));
    }
    if (key.size() == 1) return key.front();
    return fail(ErrorCode::sql_error,
                "A vector index needs a table with a rowid, or with a primary key of one column.");
  });
}

Result<std::optional<std::string>> complete_vector_index(sqlite3* database, std::string_view sql) {
  const Result<std::optional<VectorIndex>> read = vector_index_of(sql);
  if (!read) return fail(read);
  const std::optional<VectorIndex>& index = *read;
  if (!index) return std::nullopt;
  const Result<VectorShape> shape = declared_shape(database, *index);
  if (!shape) return fail(shape);
  if (const auto key = row_key_of(database, index->table); !key) return fail(key);
  if (shape->type == VectorType::bit && index->metric == VectorMetric::euclidean)
    return fail(ErrorCode::sql_error, "Vectors of bits have no L2 distance.");
  if (index->shape == *shape) return std::nullopt;
  return std::string(sql).insert(
      index->options_end, ", " + quoted_text(std::string(kColumnOption) + type_of_shape(*shape)));
}

}  // namespace quorate
