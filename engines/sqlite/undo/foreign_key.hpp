// The foreign keys of the main database, and the SQL that follows them as SQLite does: with the
// affinity and the collation of the parent's columns.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>
#include <vector>

namespace quorate {

struct ForeignKey {
  struct Part {
    std::string child;
    // Empty if the parent table does not exist.
    std::string parent;
    // Of the parent's column: "NUMERIC", "TEXT" or "BLOB".
    std::string affinity = {};
    std::string collation = {};
  };

  std::string child;
  // As the key spells it.
  std::string parent;
  std::vector<Part> parts = {};
  // The child's columns convert values as the parent's do, so a parent's value finds its children.
  bool has_same_affinities = true;

  // Returns the condition that the row `t` of the child refers to the row `p` of the parent.
  std::string matches() const;
  // Returns the condition that the row `t` of the child refers to a row that does not exist.
  std::string dangles() const;
};

// Leaves out those that name columns which their parent lacks. Throws SQLite::Exception.
std::vector<ForeignKey> list_foreign_keys(SQLite::Database& database);

}  // namespace quorate
