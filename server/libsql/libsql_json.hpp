// The JSON of the libSQL protocol (Hrana 1 to 3). Unknown fields are ignored, so that
// later versions of clients go on to work.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/json/json_value.hpp"
#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/transaction.hpp"
#include "server/libsql/libsql_infinity.hpp"

namespace quorate {

// SQL texts that the client has stored under numbers.
using StoredSql = std::map<std::int64_t, std::string>;

struct LibsqlStatement {
  Statement statement;
  bool wants_rows = true;
};

struct LibsqlCondition {
  enum class Kind : std::uint8_t { ok, error, negation, all, any, autocommit };
  Kind kind = Kind::ok;
  std::size_t step = 0;
  std::vector<LibsqlCondition> parts = {};
};

struct LibsqlStep {
  std::optional<LibsqlCondition> condition;
  LibsqlStatement statement;
};

// What a statement has returned.
struct LibsqlAnswer {
  std::vector<std::string> columns;
  // Declared types; empty if they are not known.
  std::vector<std::string> types;
  std::vector<Row> rows;
  std::int64_t rows_affected = 0;
  std::int64_t last_insert_id = 0;
  MemoryShare memory = {};
  // It reports a row id even if that is 0.
  bool is_insert = false;

  bool has_row_id() const { return is_insert || last_insert_id != 0; }
};
LibsqlAnswer to_libsql_answer(StatementResult result);

// Decode parts of a request. Errors: malformed_request, limit_exceeded.
Result<LibsqlStatement> decode_libsql_statement(JsonValue& value, const StoredSql& stored,
                                                const CoreLimits& limits);
Result<std::vector<LibsqlStep>> decode_libsql_steps(JsonValue& batch, const StoredSql& stored,
                                                    const CoreLimits& limits);
// Checks only that the conditions of a batch are well-formed, and refer to earlier steps.
Result<void> check_libsql_conditions(JsonValue& batch);
// From "sql" or "sql_id".
Result<std::string> decode_libsql_sql(JsonValue& holder, const StoredSql& stored,
                                      const CoreLimits& limits);
// The member of an object, or null.
JsonValue* find_member(JsonValue& object, std::string_view name);
// Also null if it has another type.
template <typename T>
T* find_member(JsonValue& object, std::string_view name) {
  JsonValue* const member = find_member(object, name);
  return member == nullptr ? nullptr : member->as<T>();
}
// Error: malformed_request, if there is none.
Result<JsonValue*> need_member(JsonValue& object, std::string_view name);

// Append parts of a response.
void append_libsql_value(std::string& out, const Value& value, InfinityStyle infinity);
void append_libsql_columns(std::string& out, const LibsqlAnswer& answer);
void append_libsql_row(std::string& out, const Row& row, InfinityStyle infinity);
void append_libsql_answer(std::string& out, const LibsqlAnswer& answer, InfinityStyle infinity);
// {"message": ..., "code": ...}
void append_libsql_error(std::string& out, const Error& error);

}  // namespace quorate
