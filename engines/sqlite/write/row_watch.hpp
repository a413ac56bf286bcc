// Watches the rows that clients' statements write. It counts them for the batch's summary, and
// notices when SQLite may have damaged an index. SQLite does not report what it rolls back, so the
// watch follows savepoints, for itself and for the recorder.
//
// SQLite computes a row before it deletes those that REPLACE finds in its way. If foreign keys
// change the table in between, the row and its index entries may no longer agree.
//
// Threads: the connection's.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engines/sqlite/history/row_recorder.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"

namespace quorate {

class RowWatch {
 public:
  // What to go back to when a savepoint is rolled back.
  struct Mark {
    std::uint64_t history = 0;
    std::size_t savepoints = 0;
    std::size_t definition_bytes = 0;
    // Of each table that had been written.
    std::vector<pages::BatchSummary::Rows> rows = {};
  };

  // Takes the connection's pre-update hook. Must be created before any writing statement is
  // compiled, because SQLite does not report rows that an earlier one deletes. Passes each row
  // on to the recorder.
  RowWatch(SQLite::Database& database, RowRecorder& recorder);
  ~RowWatch();
  RowWatch(const RowWatch&) = delete;
  RowWatch& operator=(const RowWatch&) = delete;

  void begin_transaction();
  void begin_statement() { ++statement_; }
  // Rebuilds the indexes that the statement may have damaged. Errors: those of REINDEX.
  Result<void> end_statement();
  void note_definition(std::string_view sql);
  // Must follow each statement that has succeeded.
  void follow_savepoints(std::string_view sql);
  Mark mark() const;
  void go_back_to(const Mark& mark);
  // Whether the transaction has written a row.
  bool has_written() const { return !written_.empty(); }
  // Adds the transaction to the summary.
  void keep_transaction(const std::string& user);
  // Returns the summary, and begins a new one.
  pages::BatchSummary take_summary();

 private:
  struct Table {
    // Of the current transaction.
    pages::BatchSummary::Rows rows;
    bool is_written = false;
    // The last statement that has deleted a row, and how deep within triggers it was then.
    std::uint64_t deleted_in = 0;
    int depth = 0;
    // Since that deletion, something deeper has changed the table.
    bool is_disturbed = false;
    bool is_suspect = false;
  };
  using Tables = std::map<std::string, Table, std::less<>>;

  void note(int operation, std::string_view name, int depth);

  SQLite::Database& database_;
  RowRecorder& recorder_;
  Tables tables_;
  // Those of the current transaction.
  std::vector<Tables::iterator> written_;
  std::string definitions_;
  // Those of the client, in lower case.
  std::vector<std::pair<std::string, Mark>> savepoints_;
  std::uint64_t statement_ = 0;
  bool has_suspects_ = false;
  pages::BatchSummary summary_;
};

// Adds what a later batch has done.
void add_to(pages::BatchSummary& summary, const pages::BatchSummary& later);

}  // namespace quorate
