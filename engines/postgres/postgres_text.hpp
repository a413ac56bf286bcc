// Reads as much of a client's SQL as PostgreSQL leaves to its clients: placeholders, and what a
// statement is for.
#pragma once

#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "engines/common/parameter_binding.hpp"

namespace quorate {

enum class PostgresKind {
  // Only reads.
  query,
  insertion,
  // UPDATE, DELETE and MERGE, which may look for a row in vain.
  change,
  // WITH, which may belong to any of these.
  with,
  // Changes the schema, or runs code.
  definition,
};

struct PostgresText {
  // With $1, $2 and so on as placeholders.
  std::string sql;
  Placeholders placeholders;
  PostgresKind kind = PostgresKind::query;
  // It has a RETURNING.
  bool returns = false;
};

// Accepts `?`, `:name`, `@name` and `$name`. `??` is the operator `?`. Errors: forbidden_sql, for
// statements that would end the transaction or outlive it, and for Quorate's own tables.
// CALL and CREATE TABLE ... AS have placeholders only if the client has sent parameters.
Result<PostgresText> read_postgres_text(std::string_view sql, bool has_parameters = false);

}  // namespace quorate
