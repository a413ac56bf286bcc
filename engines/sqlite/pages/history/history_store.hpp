// Reads the history of rows in a state database. Its tables are created when they are first needed,
// by HistoryKeeper.
//
// Threads: the database's. Everything here throws SQLite::Exception, with SQLITE_CORRUPT for a
// block that does not match its checksum.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_query.hpp"
#include "core/history/table_lineage.hpp"
#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate::pages {

// The row id of a block. It has room for 64 GiB of blocks in one entry.
std::int64_t place_number(HistoryPlace place);
HistoryPlace place_of_number(std::int64_t number);

std::int64_t block_checksum(std::string_view block);

// What the history has besides blocks and notes.
struct HistoryHead {
  HistorySettings settings = {};
  // The last entry that has expired, and its time.
  std::uint64_t oldest = 0;
  std::int64_t oldest_us = 0;
};

// A block without its bytes.
struct StoredBlock {
  HistoryPlace place;
  std::int64_t time_us = 0;
  // Counts the bytes of all blocks that were ever stored: before this one, and with it.
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

// How far HistoryIndexer has come.
struct HistoryMarks {
  // The lineage has all blocks before this place,
  HistoryPlace unfollowed = {};
  // and the index by key all before this one.
  HistoryPlace unindexed = {};
};

// Takes a part of the history as snapshots carry it. See HistoryKeeper::load().
using HistorySink = std::function<void(std::string_view record)>;

class HistoryStore {
 public:
  // The database must outlive the store.
  explicit HistoryStore(SQLite::Database& state) : state_(state) {}

  // Whether the history has ever been switched on, or a note has been stored.
  bool is_used();
  HistoryHead head();
  std::optional<std::string> note(std::string_view key);
  // Return the nearest block at or after, and at or before, this place.
  std::optional<StoredBlock> first_from(HistoryPlace place);
  std::optional<StoredBlock> last_until(HistoryPlace place);

  // Whether the tables of HistoryIndexer exist. Without them, the marks are at the very beginning,
  // and the lineage is null.
  bool has_derived();
  HistoryMarks marks();
  std::shared_ptr<const TableLineage> lineage();

  // Should run in a transaction that sees all entries up to `through`.
  HistoryPage read(const HistoryQuery& query, std::uint64_t through);
  // Adds only the blocks, through `page.through`, whatever their rows. Precondition: is_used().
  void read_blocks(const HistoryQuery& query, HistoryPage& page);
  // Passes on everything, in an order that is the same on every node.
  void for_each_record(const HistorySink& take);

 private:
  struct Statements {
    explicit Statements(sqlite3* state);
    RawStatement head;
    RawStatement forwards;
    RawStatement backwards;
    RawStatement blocks_forwards;
    RawStatement blocks_backwards;
  };
  struct DerivedStatements {
    explicit DerivedStatements(sqlite3* state);
    RawStatement derived;
    RawStatement slot;
  };

  std::optional<StoredBlock> nearest(RawStatement Statements::* statement, HistoryPlace place);
  void read_blocks_of_row(const HistoryQuery& query, const HistoryRowKey& row, HistoryPage& page);
  // Returns the places that this run has for the hashes, newest first.
  std::vector<HistoryPlace> find_in_run(std::int64_t run, const std::vector<std::uint32_t>& hashes);
  std::uint64_t index_at(std::int64_t time_us, const HistoryHead& head, std::uint64_t through);

  SQLite::Database& state_;
  // Set once the tables exist.
  std::optional<Statements> statements_;
  std::optional<DerivedStatements> derived_;
  // The lineage that was read last, and its bytes.
  std::shared_ptr<const TableLineage> lineage_;
  std::string lineage_bytes_;
};

// The first byte of each record for a HistorySink.
enum class HistoryRecord : char { head = 'h', note = 'n', block = 'b' };

std::string record_of(const HistoryBlock& block);
std::string record_of_note(std::string_view key, std::string_view value);

}  // namespace quorate::pages
