// Records what a connection's statements do to the tables that have a history. SQLite reports each
// row before it writes it, but not that it has rolled it back, so the recorder must be told: see
// go_back_to().
//
// Threads: the connection's. Everything but note_row() may throw SQLite::Exception and ThrownError.
#pragma once

#include <cstdint>
#include <exception>
#include <set>
#include <string>
#include <string_view>

#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/history/unrecorded_parents.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

class RowRecorder {
 public:
  // Both must outlive the recorder.
  RowRecorder(SQLite::Database& database, BatchHistory& history)
      : database_(database), history_(history) {}

  BatchHistory& history() { return history_; }

  // Discards what the open batch has recorded.
  void begin_batch();
  void begin_transaction();
  void keep_transaction(const Transaction& transaction);

  // Returns where the statement begins. If it fails, go back there.
  std::uint64_t begin_statement();
  // For SQLite's pre-update hook, with its arguments.
  void note_row(int operation, std::string_view table, std::int64_t row_id_before,
                std::int64_t row_id_after) noexcept;
  // Must follow a statement that has succeeded. Throws if one of its rows could not be recorded.
  void end_statement(std::string_view sql, bool is_definition);

  std::uint64_t mark() const { return history_.size(); }
  void go_back_to(std::uint64_t mark);
  // Must be called when the schema may have been changed by other SQL.
  void forget_schema() { is_stale_ = true; }

 private:
  enum class Image : std::uint8_t { before, after };

  void record(const RecordedTable& table, int operation, std::int64_t row_id_before,
              std::int64_t row_id_after);
  void encode(const RecordedTable& table, Image image, std::int64_t row_id, std::string& out);
  void note_unrecorded(std::string_view table, bool frees_key);
  void refresh_if_stale();
  void record_definitions(std::string_view sql);
  void record_vacuum();
  void record_new_names();

  SQLite::Database& database_;
  BatchHistory& history_;
  RecordedTables tables_;
  UnrecordedParents parents_;
  // The current statement has freed a key of one of them.
  bool has_freed_key_ = false;
  bool is_on_ = false;
  // `tables_` may not match the schema or the settings.
  bool is_stale_ = true;
  std::uint64_t settings_version_ = 0;
  // The batch has changed the schema, so any rollback may change it again.
  bool has_defined_ = false;
  std::set<std::string, std::less<>> unrecorded_;
  // The names that recorded tables have got in this transaction.
  std::set<std::string, std::less<>> new_names_;
  std::exception_ptr failure_;
  std::string before_;
  std::string after_;
};

}  // namespace quorate
