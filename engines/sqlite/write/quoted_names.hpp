// SQLite looks at the names in a stored definition only when it is used, and then takes one in
// double quotes that is no column for a string. This refuses a change of the schema that would add
// such a string: by a new definition, or by a table that lacks a column that one names.
//
// Threads: the connection's. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

class QuotedNames {
 public:
  explicit QuotedNames(SQLite::Database& database) : database_(database) {}

  void begin_transaction() { strings_gone_ = 0; }
  // For when others may have changed the schema.
  void forget() { definitions_.reset(); }
  // These two surround each definition that is to be checked. Error: sql_error.
  void before_definition(std::string_view sql);
  Result<void> after_definition(std::string_view sql);

 private:
  struct Definition {
    std::string sql;
    std::string lower_case;
  };

  void load();
  // Returns the strings in those definitions that the statement may concern.
  std::vector<std::string> find_strings();

  SQLite::Database& database_;
  // The views and triggers with double quotes, and a table that is altered.
  std::optional<std::vector<Definition>> definitions_;
  // Of the schema that they are from. Reading them for each transaction would scan all of it.
  std::int64_t version_ = 0;
  // Of the running statement. The name of what it creates or drops is in lower case.
  std::string alteration_;
  std::optional<std::string> subject_;
  std::size_t strings_before_ = 0;
  // How many the transaction may bring back, as when it rebuilds a table.
  std::size_t strings_gone_ = 0;
};

}  // namespace quorate
