// Rows of another table that belong to each row of a page by a foreign key. A row belongs to the
// parent that the database's own check of the key finds: in SQLite, by the affinity and collation
// of the parent's column (https://sqlite.org/foreignkeys.html#fk_basics).
#pragma once

#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/sql_text.hpp"

namespace quorate {

struct EmbeddedRows {
  // The member that holds them.
  std::string name;
  RowLayout layout;
  // They belong together if these are equal.
  std::string own_column;
  std::string other_column;
  // They are the children, of which there may be several.
  bool is_list = false;
  // Comparing the two columns as they are finds all children, and can use an index on theirs.
  bool has_comparable_types = true;
};

// Returns how the rows of the other table belong to the first one's. `column` says which foreign
// key counts; empty if there is only one. Error: malformed_request.
Result<EmbeddedRows> find_embedded(const RowTable& table, const RowTable& other,
                                   std::string_view column);

// Selects the rows that belong to those of the SELECT `page`, which calls the own column `own`.
// Each ends with the exact value of that column to which it belongs.
SqlText select_embedded(const EmbeddedRows& embedded, const SqlText& page, const std::string& own);

}  // namespace quorate
