// Makes a class into a table-valued function: a read-only virtual table that needs no CREATE.
//
// Threads: the connection's.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>

struct sqlite3;
struct sqlite3_value;

namespace quorate {

struct FreeValue {
  void operator()(sqlite3_value* value) const;
};
using OwnedValue = std::unique_ptr<sqlite3_value, FreeValue>;

// Throws SQLite::Exception if there is no memory for it.
OwnedValue copy_of(const sqlite3_value* value);

// One use of the function in a statement. An exception fails the statement with its message.
class FunctionRows {
 public:
  FunctionRows() = default;
  FunctionRows(const FunctionRows&) = delete;
  FunctionRows& operator=(const FunctionRows&) = delete;
  virtual ~FunctionRows() = default;

  // Moves before the first row. A join calls it repeatedly. Arguments that are not given are null.
  virtual void begin(std::span<const OwnedValue> arguments) = 0;
  // Returns false at the end.
  virtual bool next() = 0;
  // Valid until next().
  virtual sqlite3_value* column(int index) = 0;
  virtual std::int64_t row_id() = 0;
};

struct TableFunction {
  const char* name = nullptr;
  // CREATE TABLE, with the columns of the result, and then a HIDDEN one for each argument.
  const char* declaration = nullptr;
  int columns = 0;
  int arguments = 0;
  // Whether views and triggers may use it.
  bool may_be_stored = true;
  std::function<std::unique_ptr<FunctionRows>()> open;
};

// Throws SQLite::Exception.
void install_table_function(sqlite3* database, TableFunction function);

}  // namespace quorate
