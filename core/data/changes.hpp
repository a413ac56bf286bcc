// Decodes what transactions have changed from the log entries of release 0.2: schema changes as
// SQL, rows by their keys. Nodes with equal content that apply the same changes stay equal, without
// planning queries or evaluating expressions.
//
// The format is a sequence of records, each a kind byte followed by its fields. A `table` record
// names the table of the row records after it, and gives the number of values in its keys and rows.
// A row record starts with the key, followed by the new state of the row. `former` is a hash of the
// previous row, which is the same on every equal copy; 0 means that it is not compared.
//
// `changed` is a bit set of the columns that have a new value; the last bit stands for all columns
// from there on. If a copy of the row differs, it keeps its own values in the columns that did not
// change.
//
// The order of row records does not matter: they describe the final state of the rows, and no two
// of them conflict.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/data/value_bytes.hpp"

namespace quorate {

enum class ChangeKind : char {
  // Text: an SQL statement that changes the schema.
  definition = 1,
  // Text: the name of the table.
  table,
  // Key, row: there was no row with this key.
  insert,
  // Former, changed, key, row: there was another row with this key.
  replace,
  // Former, key, and some of the row's values with their positions.
  update,
  // Former, key: the row was deleted.
  remove,
  // Key: a name in sqlite_sequence. Row: the values stored with it, usually one number.
  sequence,
  // Key: deletes every row that may have this key, which SQLite did not report exactly
  // (integers_near).
  clear,
  // Former: a hash of the schema before the first definition.
  schema,
};

// One record. Its views point into the bytes being read.
struct Change {
  ChangeKind kind = ChangeKind::definition;
  std::string_view text;
  std::uint64_t former = 0;
  std::uint64_t changed = 0;
  std::vector<ValueView> key;
  // For an update, the new values. For a table, only the size is meaningful: the number of values
  // in a row.
  std::vector<ValueView> row;
  // For an update, the positions of the new values in the row, ascending.
  std::vector<std::uint64_t> places;
};

// Reads records in order. Malformed input can only make it fail.
class ChangesReader {
 public:
  explicit ChangesReader(std::string_view bytes) : rest_(bytes) {}

  // Returns false at the end, or if the next record is malformed. change() is valid until the next
  // call.
  bool next();
  const Change& change() const { return change_; }
  bool failed() const { return failed_; }

 private:
  bool read();
  bool read_table();
  bool read_sequence();
  bool read_row();
  bool read_update();
  bool read_values(std::vector<ValueView>& values);

  std::string_view rest_;
  Change change_;
  // Number of values in a row of the current table.
  std::size_t row_values_ = 0;
  bool failed_ = false;
};

}  // namespace quorate
