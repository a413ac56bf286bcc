// The history of rows as it is stored and sent: what the transactions of one log entry have done to
// the tables that have a history, cut into blocks. Each block can be
// read without the others. A transaction may span several, and is complete at its `commit` record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/data/value_bytes.hpp"

namespace quorate {

struct HistoryColumn {
  std::string name;
  // As declared; may be empty.
  std::string type = {};
  // "BINARY", "NOCASE" or "RTRIM".
  std::string collation = "BINARY";
  // One-based position in the primary key; 0 if it is not part of it.
  std::uint32_t key_position = 0;
  // A STORED column, which cannot be written.
  bool is_generated = false;
  // The hidden row id, under a name that no column has. Only the last column can be it.
  bool is_row_id = false;
  bool operator==(const HistoryColumn&) const = default;
};

// A table as it was defined when its rows changed. VIRTUAL generated columns are left out, because
// SQLite does not store them. The row id is included unless it is the primary key.
struct HistoryTable {
  // Spelled as in its definition.
  std::string name;
  std::vector<HistoryColumn> columns = {};
  bool is_strict = false;
  // So many TableMoves come before its records in their entry. With the index and the name, this
  // tells which table it is: see TableLineage.
  std::uint32_t moves_before = 0;

  // Compares only how they are defined.
  bool operator==(const HistoryTable& other) const {
    return name == other.name && columns == other.columns && is_strict == other.is_strict;
  }
};

// A table was renamed or dropped, whether or not it has a history.
struct TableMove {
  std::string_view from;
  // Nullopt if it was dropped.
  std::optional<std::string_view> to = {};
  // It had a history under the name `from`.
  bool is_recorded = false;
};

// One value for each column of a HistoryTable. Points into the block.
using RowImage = std::vector<ValueView>;

// Returns the places of the columns that identify this row: the primary key in its order. The row
// id follows if there is no such key, or if it holds a NULL, which SQLite allows in many rows.
std::vector<std::size_t> key_of(const HistoryTable& table, const RowImage& row);

enum class RowOperation : std::uint8_t { insert, update, remove };

// "insert", "update" or "delete".
std::string_view to_string(RowOperation operation);

struct HistoryTransaction {
  std::string_view id;
  // Empty if nobody had to log in.
  std::string_view user;
  // Counts the entry's transactions that are in the history, from 0.
  std::uint32_t ordinal = 0;
  // It has begun in an earlier block.
  bool is_continued = false;
};

// Reads the records of a block in order. The block must outlive the reader and all that it returns.
class HistoryBlockReader {
 public:
  enum class Record : std::uint8_t {
    // There are no more.
    end,
    // Nothing more can be read.
    malformed,
    // A transaction begins, or continues in this block: see transaction().
    begin,
    // It has changed a row: see table(), operation(), before() and after().
    row,
    // It has created, altered or dropped table_name(), or renumbered its rows. That may change any
    // row without a record. definition() is the table's SQL from then on; empty if it is gone.
    definition,
    // It is complete. unrecorded() has the tables without a history that it has written to.
    commit,
    // The whole database was replaced. Not part of a transaction.
    restore,
  };

  explicit HistoryBlockReader(std::string_view block) : rest_(block) {}

  Record next();

  const HistoryTransaction& transaction() const { return transaction_; }
  // Stays valid after the reader is gone. Between two moves of a block, the rows of a table have
  // the same object. For a definition, it has no columns.
  const std::shared_ptr<const HistoryTable>& table() const { return table_; }
  RowOperation operation() const { return operation_; }
  // Decoded on demand. Empty before an insert, and after a delete.
  const RowImage& before() { return decoded(before_); }
  const RowImage& after() { return decoded(after_); }
  // The same in the format of value_bytes.
  std::string_view before_bytes() const { return before_.bytes; }
  std::string_view after_bytes() const { return after_.bytes; }

  // Of a row or a definition.
  std::string_view table_name() const { return table_name_; }
  std::string_view definition() const { return definition_; }
  const std::vector<std::string_view>& unrecorded() const { return unrecorded_; }
  // All that next() has passed, by their numbers within the entry, from 1.
  const std::map<std::uint32_t, TableMove>& moves() const { return moves_; }

 private:
  struct Image {
    std::string_view bytes;
    RowImage values;
    bool is_decoded = false;
  };

  const RowImage& decoded(Image& image) const;
  bool read_table();
  bool read_moves(std::string_view bytes);
  bool read_definition();
  bool read_begin();
  bool read_row(RowOperation operation);
  bool read_commit();

  std::string_view rest_;
  std::map<std::uint64_t, std::shared_ptr<const HistoryTable>> tables_;
  HistoryTransaction transaction_;
  std::shared_ptr<const HistoryTable> table_;
  RowOperation operation_ = RowOperation::insert;
  Image before_;
  Image after_;
  std::string_view table_name_;
  std::string_view definition_;
  std::vector<std::string_view> unrecorded_;
  std::uint32_t moves_before_ = 0;
  std::map<std::uint32_t, TableMove> moves_;
};

// Decodes a row of `columns` values. Those that are missing or malformed are NULL.
void decode_image(std::string_view bytes, std::size_t columns, RowImage& values);

// Writes the blocks of one entry.
class HistoryBlockWriter {
 public:
  // A block should be taken once it has this size.
  static constexpr std::size_t kBlockBytes = 64UL * 1024;

  void begin(std::string_view id, std::string_view user);
  // The table must stay at its address until take(). The rows are in the format of value_bytes.
  void row(const HistoryTable& table, RowOperation operation, std::string_view before,
           std::string_view after);
  void definition(std::string_view table, std::string_view sql);
  void commit(const std::vector<std::string>& unrecorded);
  void restore();
  // Is not part of a transaction, but may come within one.
  void move(const TableMove& move);

  std::size_t size() const { return block_.size(); }
  // Returns the block. An open transaction continues in the next one.
  std::string take();

 private:
  void introduce_transaction();
  void put_moves(const TableMove* last);
  std::size_t number_of(const HistoryTable& table);

  std::string block_;
  // Those that this block has described. Null for what no further row may refer to.
  std::vector<const HistoryTable*> tables_;
  std::string id_;
  std::string user_;
  std::uint32_t ordinal_ = 0;
  std::uint32_t moves_ = 0;
  bool is_introduced_ = false;
  bool is_continued_ = false;
};

}  // namespace quorate
