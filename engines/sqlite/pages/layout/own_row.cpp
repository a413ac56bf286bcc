#include "engines/sqlite/pages/layout/own_row.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate::pages {
namespace {

// The SQL comments are for people who look at the schema. Release 0.2 adds the columns elapsed_us,
// log_base and accounts to a file that lacks them. As it is, that release leaves the file alone.
constexpr const char* kCreateOwnTable = R"(CREATE TABLE _cluster_meta (
  id INTEGER PRIMARY KEY,  -- there is one row
  cluster_id TEXT,
  node_id TEXT,            -- whose copy of the data this is
  role TEXT,               -- 'master' (the preferred leader) or 'backup'
  mode TEXT,               -- 'quorum' or 'dual_write'
  applied_index INTEGER,   -- the last log entry that is in the data
  applied_term INTEGER,
  digest TEXT,             -- chained over all changes: equal on equal nodes
  clock_us INTEGER,        -- the time that the last transaction saw, Unix time in microseconds
  elapsed_us INTEGER,      -- the time that has passed for transactions; keys expire by it
  log_base INTEGER,        -- the last log entry that is in the database file without its -wal
  accounts INTEGER,        -- 1 if the state database has users
  state_id INTEGER,        -- the state database has the same number
  pages_digest INTEGER,    -- the sum of the checksums of all pages
  sqlite_version INTEGER,  -- the SQLite that has computed the indexes
  format INTEGER,
  checksum INTEGER         -- of this row
))";

void put_varint(std::string& out, std::size_t value) {
  for (int shift = 21; shift > 0; shift -= 7) {
    if (value >> shift != 0) out += static_cast<char>(0x80 | value >> shift);
  }
  out += static_cast<char>(value & 0x7f);
}

// A row in SQLite's record format.
class Record {
 public:
  void add_null() { types_ += '\0'; }
  void add(std::string_view text) {
    put_varint(types_, 13 + 2 * text.size());
    values_ += text;
  }
  void add(std::uint64_t number) {
    constexpr char kEightBytes = 6;
    types_ += kEightBytes;
    values_.append(8, '\0');
    format::set_field(values_, values_.size() - 8, 8, number);
  }
  std::uint64_t checksum() const { return checksum_of(0, types_) + checksum_of(1, values_); }
  // The header is short enough for its length to take one byte.
  std::string bytes() const { return static_cast<char>(types_.size() + 1) + types_ + values_; }

 private:
  std::string types_;
  std::string values_;
};

// Without the last column.
Record record_of(const OwnRow& row) {
  Record record;
  record.add_null();
  record.add(row.cluster_id);
  record.add(row.node_id);
  record.add(row.role);
  record.add(to_string(row.progress.mode));
  record.add(row.progress.applied.index);
  record.add(row.progress.applied.term);
  record.add(to_string(row.progress.digest));
  record.add(static_cast<std::uint64_t>(row.progress.clock_us));
  record.add(static_cast<std::uint64_t>(row.progress.elapsed_us));
  record.add(row.log_base);
  record.add(std::uint64_t{row.has_accounts});
  record.add(row.state_id);
  record.add(row.pages_digest);
  record.add(row.sqlite_version);
  record.add(static_cast<std::uint64_t>(row.format));
  return record;
}

}  // namespace

void put(Encoder& out, const CopyProgress& progress) {
  out.put(progress.applied.index);
  out.put(progress.applied.term);
  out.put(progress.digest.high);
  out.put(progress.digest.low);
  out.put(static_cast<std::uint8_t>(progress.mode == ConsistencyMode::dual_write));
  out.put(progress.clock_us);
  out.put(progress.elapsed_us);
}

CopyProgress get_progress(Decoder& in) {
  return {.applied = {.index = in.get<std::uint64_t>(), .term = in.get<std::uint64_t>()},
          .digest = {.high = in.get<std::uint64_t>(), .low = in.get<std::uint64_t>()},
          .mode = in.get_bool() ? ConsistencyMode::dual_write : ConsistencyMode::quorum,
          .clock_us = in.get<std::int64_t>(),
          .elapsed_us = in.get<std::int64_t>()};
}

CopyProgress progress_of(const ClusterMeta& meta) {
  return {.applied = meta.applied,
          .digest = meta.digest,
          .mode = meta.mode,
          .clock_us = meta.clock_us,
          .elapsed_us = meta.elapsed_us};
}

ClusterMeta meta_of(const CopyProgress& progress) {
  return {.mode = progress.mode,
          .applied = progress.applied,
          .digest = progress.digest,
          .clock_us = progress.clock_us,
          .elapsed_us = progress.elapsed_us};
}

ClusterMeta meta_of(const OwnRow& row) {
  ClusterMeta meta = meta_of(row.progress);
  meta.cluster_id = row.cluster_id;
  meta.node_id = row.node_id;
  meta.role = row.role;
  return meta;
}

void create_own_table(SQLite::Database& database) {
  drop_own_tables(database);
  database.exec(kCreateOwnTable);
}

PageNumber find_own_page(SQLite::Database& database) {
  SQLite::Statement table(
      database,
      "SELECT rootpage FROM main.sqlite_master WHERE name = '_cluster_meta' AND type = 'table'");
  return table.executeStep() ? table.getColumn(0).getUInt() : 0;
}

std::string own_page_with(const OwnRow& row, const PageLayout& layout) {
  // SQLite expects a longer record to go on in another page.
  constexpr std::size_t kLeafOverheadBytes = 35;
  Record record = record_of(row);
  record.add(record.checksum());
  const std::string payload = record.bytes();
  if (payload.size() > layout.usable_bytes - kLeafOverheadBytes)
    throw SQLite::Exception("The cluster id is too long for the database's pages.", SQLITE_TOOBIG);
  std::string cell;
  put_varint(cell, payload.size());
  // The rowid.
  put_varint(cell, 1);
  cell += payload;
  std::string page = empty_leaf(layout);
  const std::size_t start = layout.usable_bytes - cell.size();
  page.replace(start, cell.size(), cell);
  // The number of cells, where they begin, and where the first one is.
  format::set_field(page, 3, 2, 1);
  format::set_field(page, 5, 2, start);
  format::set_field(page, 8, 2, start);
  return page;
}

std::optional<std::int64_t> find_file_format(SQLite::Database& database) {
  if (find_own_page(database) == 0) return std::nullopt;
  SQLite::Statement row(database, "SELECT * FROM main._cluster_meta");
  if (!row.executeStep()) return std::nullopt;
  for (int i = 0; i < row.getColumnCount(); ++i) {
    if (std::string_view(row.getColumnName(i)) == "format") return row.getColumn(i).getInt64();
  }
  return 2;
}

void throw_later_format(const SQLite::Database& database, std::int64_t format) {
  throw ThrownError({.code = ErrorCode::identity_mismatch,
                     .message = "A later release of Quorate has written " + database.getFilename() +
                                ": it has format " + std::to_string(format) +
                                ", and this release knows formats up to " +
                                std::to_string(std::to_underlying(kNewestFormat)) +
                                ". Run the later release."});
}

OwnRow load_own_row(SQLite::Database& database) {
  SQLite::Statement found(database, "SELECT * FROM main._cluster_meta WHERE id = 1");
  if (!found.executeStep()) throw_damage("_cluster_meta has lost its row");
  const auto text = [&found](const char* name) { return found.getColumn(name).getString(); };
  const auto number = [&found](const char* name) {
    return static_cast<std::uint64_t>(found.getColumn(name).getInt64());
  };
  OwnRow row{
      .cluster_id = text("cluster_id"),
      .node_id = text("node_id"),
      .role = text("role"),
      .progress = {.applied = {.index = number("applied_index"), .term = number("applied_term")},
                   .digest = parse_digest(text("digest")),
                   .mode = parse_mode(text("mode")).value_or(ConsistencyMode::quorum),
                   .clock_us = static_cast<std::int64_t>(number("clock_us")),
                   .elapsed_us = static_cast<std::int64_t>(number("elapsed_us"))},
      .log_base = number("log_base"),
      .has_accounts = number("accounts") != 0,
      .state_id = number("state_id"),
      .pages_digest = number("pages_digest"),
      .sqlite_version = static_cast<std::uint32_t>(number("sqlite_version")),
      .format = static_cast<ClusterFormat>(number("format"))};
  if (record_of(row).checksum() != number("checksum"))
    throw_damage("the row of _cluster_meta does not match its checksum");
  return row;
}

Position load_position(SQLite::Database& database) {
  if (find_own_page(database) == 0) return {};
  SQLite::Statement row(database, "SELECT applied_index, applied_term FROM main._cluster_meta");
  if (!row.executeStep()) return {};
  return {.index = static_cast<std::uint64_t>(row.getColumn(0).getInt64()),
          .term = static_cast<std::uint64_t>(row.getColumn(1).getInt64())};
}

}  // namespace quorate::pages
