// Reads one statement of a SQLite script as far as a dump needs it: what it does to which table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate {

struct DumpedStatement {
  enum class Kind : std::uint8_t {
    other,
    // CREATE ...
    table,
    virtual_table,
    view,
    index,
    unique_index,
    trigger,
    // INSERT INTO, without OR
    insert,
    // DELETE FROM
    removal,
    drop_table,
    // DROP VIEW, INDEX or TRIGGER
    drop_other,
  };

  // Whether it creates something that belongs to a table or view.
  bool is_attached() const {
    return kind == Kind::index || kind == Kind::unique_index || kind == Kind::trigger;
  }

  Kind kind = Kind::other;
  // What it names, or what an index or trigger is on. In lower case, and without quotes. Empty if
  // the name has a schema.
  std::string table = {};
  // Where that name begins and ends in the statement.
  std::size_t name_begin = 0;
  std::size_t name_end = 0;
  // It says IF EXISTS or IF NOT EXISTS.
  bool is_conditional = false;
};

DumpedStatement dumped_statement_of(std::string_view statement);

// Returns the definition that this INSERT INTO sqlite_schema adds: its last text.
std::string inserted_definition_of(std::string_view insert);

// Returns the INSERT INTO sqlite_schema that the sqlite3 shell writes for CREATE VIRTUAL TABLE.
std::string as_schema_insert(std::string_view create, const DumpedStatement& dumped);

// Some versions of the shell write infinity as Inf, which none can read. Returns the INSERT with
// numbers in its place.
std::string with_infinity_as_number(std::string_view insert);

}  // namespace quorate
