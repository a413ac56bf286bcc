// How a table stores its rows, and what identifies one.
#pragma once

#include <SQLiteCpp/Database.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/schema/table_list.hpp"
#include "engines/sqlite/values/affinity.hpp"

namespace quorate::diff {

struct RowLayout {
  struct Column {
    std::string name;
    Affinity affinity = Affinity::blob;
    // For rows that are older than the column; empty for NULL.
    std::string default_sql = {};

    bool operator==(const Column&) const = default;
  };
  struct KeyPart {
    std::size_t column = 0;
    std::string collation = "BINARY";
    bool is_descending = false;

    bool operator==(const KeyPart&) const = default;
  };

  // Without generated ones. In a table without a primary key, the rowid comes first.
  std::vector<Column> columns = {};
  // The column of each field of a record; nullopt for a generated one.
  std::vector<std::optional<std::size_t>> fields = {};
  std::vector<KeyPart> key = {};
  bool has_primary_key = true;
  bool has_rowid = true;
  // The key's only column is the rowid.
  bool is_keyed_by_rowid = false;
  // How SQL names the rowid. Empty if there is none, or columns have taken all its names.
  std::string rowid_name = {};

  std::vector<std::string> column_names() const;
  std::vector<std::string> key_names() const;
  // Ignores case, as SQL does.
  std::optional<std::size_t> find_column(std::string_view name) const;
  bool operator==(const RowLayout&) const = default;
};

// Uses only the table's definition.
RowLayout read_row_layout(SQLite::Database& database, const ListedTable& table);

}  // namespace quorate::diff
