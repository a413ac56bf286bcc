// PostgreSQL's COPY, which takes many rows several times as fast as INSERT.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "engines/postgres/postgres_text.hpp"

namespace quorate {

struct CopyCommand {
  std::string sql;
  // As it is written in SQL.
  std::string table;
};

// Returns the COPY that does the same as an INSERT whose values are all placeholders, each used
// once and in order. nullopt for every other statement.
std::optional<CopyCommand> copy_command(const PostgresText& text);

// Adds a line with the values at these places. Returns false if there are bytes among them, whose
// form depends on the type of the column.
bool append_copy_line(std::string& lines, const std::vector<ValueView>& row,
                      const std::vector<std::size_t>& places);

}  // namespace quorate
