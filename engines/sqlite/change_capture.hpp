// Captures what clients' transactions change on the leader's connection, in the format of
// core/changes.hpp.
//
// SQLite's pre-update hook reports every changed row of a real table, including changes by
// triggers, foreign key actions, REPLACE and virtual tables. Only the key and a hash of the old row
// are taken from the hook. The rows themselves are read back by key when the changes are requested.
// A change that was undone, by a savepoint or a failed statement, therefore reads back as unchanged
// and does no harm.
//
// Schema changes are sent as SQL. Rows that were changed before one are read back before it runs,
// because their table may not exist afterwards.
#pragma once

#include <SQLiteCpp/Database.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/changes.hpp"
#include "core/memory_budget.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/changes_spool.hpp"
#include "engines/sqlite/known_writes.hpp"
#include "engines/sqlite/raw_statement.hpp"
#include "engines/sqlite/request_limits.hpp"
#include "engines/sqlite/row_hash.hpp"
#include "engines/sqlite/sequence_capture.hpp"
#include "engines/sqlite/table_shape.hpp"

namespace quorate {

class ChangeCapture {
 public:
  // Installs hooks on the connection. Must be created before any writing statement is compiled,
  // because SQLite does not report rows that an earlier one deletes. The memory for a request's
  // changes is charged to `guard`, which must be the connection's. Throws SQLite::Exception, as
  // does every member that reads from the database.
  ChangeCapture(SQLite::Database& database, RequestGuard& guard);
  ~ChangeCapture();
  ChangeCapture(const ChangeCapture&) = delete;
  ChangeCapture& operator=(const ChangeCapture&) = delete;

  // Must be called when a write transaction has begun. Discards all earlier changes.
  void begin();

  // Must be called when a client's transaction begins within the write transaction.
  void begin_transaction() {
    memory_before_ = memory_bytes();
    wrong_type_.clear();
  }

  // Looks up the tables that the next statement writes to, including virtual tables. The hook needs
  // to know them but cannot query SQLite itself. The caller keeps `known` with the statement.
  void expect(const std::vector<std::string>& tables, KnownWrites& known);

  // Must be called before and after a statement that may change the schema. define() records its
  // text or, if it has created a table from a SELECT, that table's definition and rows.
  // Precondition: the virtual tables have settled.
  void before_definition();
  void define(const std::string& sql, const std::string& created_from_select);

  // Why a row that the transaction has written could not be written again; empty if there is no
  // such row.
  const std::string& wrong_type() const { return wrong_type_; }

  // Changes with every schema change, including when one is rolled back. A statement that was
  // compiled earlier may miss a trigger, and thus a table that it writes to.
  std::uint64_t schema_version() const { return schema_version_; }

  // Must be called when the virtual tables have settled, because they may have created tables of
  // their own.
  void note_new_tables();

  // A point to return to when later changes are rolled back, including schema changes.
  struct Mark {
    std::size_t parts = 0;
    std::size_t bytes = 0;
    std::int64_t schema_cookie = 0;
  };
  Mark mark();
  bool has_definitions_since(const Mark& mark) { return schema_cookie() != mark.schema_cookie; }
  void undo_to(const Mark& mark);

  // Returns the next part of the changes, which has about `max_bytes` and is self-contained. After
  // the first call, nothing more may change. Precondition: the virtual tables have settled.
  ChangesPart take(std::size_t max_bytes);

  // Whether the rows may differ from the captured changes, because rows have changed since the
  // first take(), or because SQLite may have written them wrongly (change_capture_damage.cpp).
  // COMMIT then fails, and nothing is committed.
  bool must_be_applied() const { return must_be_applied_; }
  // Whether that is known before the first take().
  bool needs_rewrite() const { return must_be_applied_ && !is_sealed_; }

  // Whether damage that the last statement has reported may be the work of this write transaction.
  bool may_have_caused_damage() const {
    return must_be_applied_ || (resolutions_.upserts && has_nested_);
  }

  // Must be called after COMMIT.
  void committed() { is_ahead_ = false; }

 private:
  // Special values of Touch::former.
  static constexpr std::uint64_t kUnknown = 0;
  static constexpr std::uint64_t kAbsent = ~std::uint64_t{0};
  static constexpr std::size_t kMergeTouches = 64UL * 1024;

  // A row that was written at least once.
  struct Touch {
    // The rowid or, in a WITHOUT ROWID table, the offset of the key in Table::keys.
    std::int64_t key = 0;
    // Hash of the row before the first write, or kAbsent or kUnknown.
    std::uint64_t former = 0;
    // Set of the columns whose values may have changed.
    std::uint64_t changed = 0;
    // Number of the write, in the order of all writes.
    std::uint64_t order = 0;
  };
  // Whether a table has a row with the last possible rowid. One that was removed may come back with
  // a rollback.
  enum class LastRowId { never, removed, there };
  struct Table {
    const std::string* name = nullptr;
    const TableShape* shape = nullptr;
    // For WITHOUT ROWID tables: the keys, each prefixed with its length.
    std::string keys;
    bool has_inexact_keys = false;
    std::vector<Touch> touches;
    // Number of touches at which they are merged by row.
    std::size_t merge_at = kMergeTouches;
    // Reads a row by its key.
    std::optional<RawStatement> get;
    // Reads a range of rowids.
    std::optional<RawStatement> scan;
    // As of the start of the statement, or `there` if the statement has written that row since.
    LastRowId last_row_id = LastRowId::never;
    // Numbers of the last statements that have deleted a row, and inserted one after that.
    std::uint64_t deleted_in = 0;
    std::uint64_t replaced_in = 0;
    // The last statement that has changed a row, and how deep within triggers it was then.
    std::uint64_t changed_in = 0;
    int depth = 0;
  };

  static void on_change(void* self, sqlite3* database, int operation, const char* schema,
                        const char* table, long long old_id, long long new_id);
  static int on_commit(void* self);
  void note(sqlite3* database, int operation, Table& table, std::int64_t old_id,
            std::int64_t new_id);
  static std::int64_t put_key(sqlite3* database, Table& table, bool is_new);
  void check_types(sqlite3* database, const TableShape& shape, int operation);
  void touch(Table& table, std::int64_t key, std::uint64_t former, std::uint64_t changed);
  static void merge_touches(Table& table);
  // Returns the key at this offset of Table::keys.
  static std::string_view key_at(const std::string& keys, std::int64_t place);
  static void release(Table& table);
  std::size_t memory_bytes() const;
  bool has_room(std::size_t more_bytes);
  std::uint64_t former_row(sqlite3* database, const Table& table);
  static std::uint64_t changed_columns(sqlite3* database, const Table& table);
  Table& table_named(std::string_view name);

  void look_up(const std::string& table);
  void forget_schema();
  void forget_touches();
  void write_all();
  void end_part();
  bool write_rows(std::size_t max_bytes);
  std::size_t write_run(Table& table, std::size_t first, std::size_t max_bytes);
  void write_near(const Table& table, const Touch& touch);
  void write_found(const Table& table, const Touch& touch, RawStatement& row);
  void write_missing(const Table& table, const Touch& touch);
  void write_key(const Table& table, const Touch& touch);
  void name_table(const Table& table);
  void write_sequences();
  std::set<std::string> look_up_real_tables();
  std::int64_t schema_cookie();
  void write_definition(const std::string& table);

  void watch_statement(const std::vector<std::string>& tables, const Resolutions& resolutions);
  void watch_row(int operation, int depth, Table& table, std::int64_t new_id);
  void watch_row_id(Table& table, std::int64_t new_id);
  bool may_miscompute(const std::vector<std::string>& tables);
  void look_for_last_row_id(Table& table);
  Resolutions resolutions_in_schema(const std::string& table);

  SQLite::Database& database_;
  TableShapes shapes_;
  std::uint64_t schema_version_ = 1;
  std::map<std::string, Table, std::less<>> tables_;
  // The table that was last looked up by name.
  Table* last_table_ = nullptr;
  // Tables that expect() has already looked up, including virtual tables.
  std::map<std::string, Resolutions> expected_;
  RowHash hash_;
  // Counts the calls of expect().
  std::uint64_t statement_ = 0;
  // Those of the current statement.
  Resolutions resolutions_;
  // One of its triggers or foreign keys has changed a row.
  bool has_nested_ = false;
  // A table has had the last rowid at some time.
  bool has_seen_last_row_id_ = false;

  RequestGuard& guard_;
  // For the lists of all touched tables.
  MemoryShare memory_;
  std::size_t memory_before_ = 0;
  std::vector<Table*> touched_;
  // Next touch to write, in the first touched table.
  std::size_t next_touch_ = 0;
  std::uint64_t next_order_ = 0;
  // The real tables that exist where the changes written so far have been applied.
  std::set<std::string> real_tables_;
  // The changes written so far contain a hash of the schema before the first definition.
  bool has_schema_ = false;
  // SQLite's schema version when real_tables_ was read.
  std::int64_t schema_cookie_ = 0;
  std::optional<RawStatement> read_schema_cookie_;
  // Complete parts.
  ChangesSpool parts_;
  // The current part.
  ChangesWriter writer_;
  // The table that the current part has named last.
  const Table* named_table_ = nullptr;

  SequenceCapture sequences_;

  // What is known of the schema and the sequences includes uncommitted changes.
  bool is_ahead_ = false;
  bool is_sealed_ = false;
  bool must_be_applied_ = false;
  std::string wrong_type_;
};

}  // namespace quorate
