// Captures changes in sqlite_sequence, where SQLite stores the last rowid of each AUTOINCREMENT
// table. The pre-update hook does not report them, so the whole table is compared.
#pragma once

#include <SQLiteCpp/Database.h>

#include <map>
#include <set>
#include <string>

#include "core/changes.hpp"

namespace quorate {

// All members throw SQLite::Exception.
class SequenceCapture {
 public:
  explicit SequenceCapture(SQLite::Database& database) : database_(database) {}

  // Reads sqlite_sequence, if it `exists`, to compare it with later. Nodes that apply the changes
  // have the same content at this point.
  void begin(bool exists);
  // Must be called after a definition, which may have created sqlite_sequence.
  void set_exists(bool exists) { exists_ = exists; }

  // Must be called when rows of this AUTOINCREMENT table are written. Applying them also raises the
  // table's number, but perhaps not as far: here, an ignored INSERT may have raised it without
  // leaving a row.
  void note_rows(const std::string& table);

  // Writes what has changed. Returns false if nothing has.
  bool write(ChangesWriter& out);

 private:
  // What is stored for a name. Clients can write to the table, so there may be several rows for a
  // name, or unexpected values.
  struct Values {
    std::size_t count = 0;
    std::string bytes;
    bool operator==(const Values&) const = default;
  };
  // Names and values are in the format of value_bytes.
  using ByName = std::map<std::string, Values>;

  ByName read();

  SQLite::Database& database_;
  bool exists_ = false;
  ByName known_;
  // Names whose numbers may be raised wherever the changes are applied.
  std::set<std::string> counting_;
};

}  // namespace quorate
