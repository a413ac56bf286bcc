// Finds the rows whose reversal has broken a foreign key, or, with an IdentityCheck, made it
// lead to another row. References that led nowhere before do not count. The work depends on the
// reversed rows, and not on the size of the database, except that a table is scanned if it refers
// to a removed key and has no index for that.
//
// Threads: the connection's. Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/util/shared_value.hpp"
#include "engines/sqlite/undo/foreign_key.hpp"
#include "engines/sqlite/undo/identity_check.hpp"
#include "engines/sqlite/undo/net_changes.hpp"
#include "engines/sqlite/undo/undo_writer.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

class ReferenceCheck {
 public:
  using OnConflict = IdentityCheck::OnConflict;

  // There is a writer for each table of `changes`. All must outlive the check. Conflicts name only
  // the tables that `rights` allow to read.
  ReferenceCheck(SQLite::Database& database, NetChanges& changes, std::span<UndoWriter> writers,
                 IdentityCheck& identities, const SharedValue<Rights>& rights);

  // Must be called for each row that exists, before anything is reversed.
  void note_present(const NetChange& change);
  // Looks at the database after the reversal. One call finds all parents that must stay with a row
  // in conflict, and the children that depend on it if they come later in the direction of reading.
  void find_conflicts(bool is_backwards, const OnConflict& on_conflict);

 private:
  // The places of a key's columns in the recorded rows. nullopt if an update may change them in
  // another way, because one is generated.
  using Places = std::optional<std::vector<std::size_t>>;
  // A key by which reversed rows refer to others.
  struct Outgoing {
    Places places;
    RowConflict conflict;
    RowStatement dangles;
  };
  // A key by which others refer to reversed rows.
  struct Incoming {
    ForeignKey key;
    Places places;
    RowConflict conflict;
    // Its place in `incoming_`, and that of its parent among the tables.
    std::size_t number = 0;
    std::size_t table = 0;
    // The scratch table with the values that the reversal may remove, and the rows that had them.
    std::string removed;
    RowStatement read_values;
    std::optional<RawStatement> add_values = {};
    bool needs_scan = false;
    // Adds the row that had the bound values to the scratch table `referenced`.
    std::optional<RawStatement> note_referenced = {};
    // For a child among the reversed tables: returns its values if they lead nowhere.
    RowStatement dangling_values = {};
  };

  void note_values(Incoming& incoming, const NetChange& change);
  void look_up_children(Incoming& incoming, bool is_backwards, const OnConflict& on_conflict);
  void scan_children(Incoming& incoming);
  void note_referenced(Incoming& incoming, const RawStatement& values);
  void report_referenced(const OnConflict& on_conflict);
  void report(const Incoming& incoming, std::int64_t id, const OnConflict& on_conflict);

  SQLite::Database& database_;
  NetChanges& changes_;
  std::span<UndoWriter> writers_;
  IdentityCheck& identities_;
  std::vector<Incoming> incoming_;
  // For each table.
  std::vector<std::vector<Outgoing>> outgoing_;
};

}  // namespace quorate
