// Recognizes statements that destroy data, from their text alone.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sql_words.hpp"

namespace quorate {

struct DestructiveSql {
  enum class Kind : std::uint8_t {
    // Both without WHERE.
    update,
    delete_rows,
    truncate,
    drop_table,
    drop_column,
    // PostgreSQL's DROP OWNED, and any other DROP with CASCADE.
    drop_dependents,
  };

  Kind kind = Kind::update;
  // For PostgreSQL as they are written, for SQLite without schema and quotes. Empty for `update`
  // and `drop_dependents`.
  std::vector<std::string> tables = {};
  // As they are written.
  std::vector<std::string> columns = {};
  // Whether it has PostgreSQL's CASCADE.
  bool has_cascade = false;
};

// Returns nullopt for a statement that destroys no data, or only the rows that it selects.
std::optional<DestructiveSql> find_destruction(std::string_view sql, const SqlScan& scan,
                                               SqlDialect dialect);

}  // namespace quorate
