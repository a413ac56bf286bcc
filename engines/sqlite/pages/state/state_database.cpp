#include "engines/sqlite/pages/state/state_database.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "core/cluster/accounts.hpp"
#include "engines/common/value_digest.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/checks/state_stamps.hpp"
#include "engines/sqlite/pages/files/gathered_frames.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"

namespace quorate::pages {
namespace {

// The SQL comments are for people who look at the schema.
constexpr const char* kCreateState = R"(
CREATE TABLE state (            -- there is one row
  id INTEGER NOT NULL,          -- _cluster_meta.state_id of the database
  applied_index INTEGER NOT NULL,
  membership TEXT NOT NULL,     -- one line for each member: id, instance, flags, peer address
  checkpoint BLOB NOT NULL,     -- the entry as of which the checksums are stored
  accounts_version INTEGER NOT NULL
);
CREATE TABLE users (key TEXT PRIMARY KEY, record BLOB NOT NULL) WITHOUT ROWID;
CREATE TABLE tokens (key TEXT PRIMARY KEY, record BLOB NOT NULL) WITHOUT ROWID;
CREATE TABLE outcomes (
  key TEXT PRIMARY KEY,         -- an Idempotency-Key
  expires_us INTEGER NOT NULL,  -- by _cluster_meta.elapsed_us
  outcome BLOB NOT NULL         -- the response to every retry
) WITHOUT ROWID;
CREATE INDEX outcomes_by_expiry ON outcomes (expires_us);
CREATE TABLE checksums (
  chunk INTEGER PRIMARY KEY,
  sums BLOB NOT NULL            -- of 500 pages, 8 bytes each
))";

// Created with the first grant.
constexpr const char* kCreateGrants =
    "CREATE TABLE IF NOT EXISTS grants (key TEXT PRIMARY KEY, record BLOB NOT NULL) WITHOUT ROWID";

// Created with the first repair.
constexpr const char* kCreateRepair = R"(
CREATE TABLE IF NOT EXISTS repair (  -- there is one row
  pages_digest INTEGER NOT NULL      -- of pages that were trusted as they were found
))";

// A commit removes more expired outcomes than it adds, so that they do not accumulate.
constexpr std::size_t kRemovedAtLeast = 16;

std::int64_t as_signed(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}

std::uint64_t number_in(SQLite::Database& database, const char* sql) {
  return static_cast<std::uint64_t>(database.execAndGet(sql).getInt64());
}

std::uint64_t checked_id(SQLite::Database& database) {
  const std::uint64_t format = number_in(database, "PRAGMA user_version");
  const bool is_confirmed = format == number_in(database, "PRAGMA application_id");
  if (is_later_format(as_signed(format)) && is_confirmed)
    throw_later_format(database, as_signed(format));
  if (!is_format_of_pages(as_signed(format)) || !is_confirmed)
    throw_damage("it is not a state database");
  return number_in(database, "SELECT id FROM state");
}

// A file that cannot tell counts as stamped, so that its damage is found.
bool is_stamped(const std::filesystem::path& file) {
  try {
    SQLite::Database unchecked = open_own_database(file, false);
    checked_id(unchecked);
    return has_stamps(unchecked);
  } catch (const SQLite::Exception& failure) {
    if (is_disk_failure(failure.getErrorCode())) throw;
    return true;
  }
}

std::shared_ptr<CheckedVfs> vfs_for(const std::filesystem::path& file, bool may_write) {
  if (!is_stamped(file)) {
    if (!may_write) return nullptr;
    try {
      add_stamps(file);
    } catch (const SQLite::Exception& failure) {
      if (error_code_of(failure.getErrorCode()) == ErrorCode::io_error) throw;
      return nullptr;
    }
  }
  std::shared_ptr<CheckedVfs> vfs = CheckedVfs::of(file, CheckedVfs::Check::stamps);
  // It may be another file than the last writer's.
  if (may_write) vfs->ledger().reset({});
  return vfs;
}

SQLite::Database open_state_file(const std::filesystem::path& file, bool may_write,
                                 const CheckedVfs* vfs) {
  SQLite::Database database = open_own_database(file, may_write, vfs != nullptr ? vfs->name() : "");
  if (vfs != nullptr) write_as_stamping(database);
  return database;
}

std::string encode(const Checkpoint& checkpoint) {
  Encoder out;
  put(out, checkpoint.progress);
  out.put(checkpoint.pages);
  out.put(checkpoint.own_page);
  out.put(checkpoint.pages_digest);
  if (checkpoint.own_page != 0) return out.take();
  const OwnRow& row = checkpoint.row;
  for (const std::string* text : {&row.cluster_id, &row.node_id, &row.role})
    out.put(std::string_view(*text));
  out.put(row.sqlite_version);
  return out.take();
}

std::vector<std::string> records_in(SQLite::Database& database, const std::string& table) {
  std::vector<std::string> records;
  SQLite::Statement rows(database, "SELECT record FROM " + table + " ORDER BY key");
  while (rows.executeStep()) records.push_back(rows.getColumn(0).getString());
  return records;
}

template <typename Account>
void store_records(SQLite::Database& database, const std::string& table,
                   const std::map<std::string, std::optional<Account>>& changed) {
  if (changed.empty()) return;
  RawStatement replace(database.getHandle(), "REPLACE INTO " + table + " VALUES (?, ?)");
  RawStatement remove(database.getHandle(), "DELETE FROM " + table + " WHERE key = ?");
  for (const auto& [key, account] : changed) {
    const std::string record = account ? encode(*account) : "";
    RawStatement& statement = account ? replace : remove;
    statement.bind(1, std::string_view(key));
    if (account) statement.bind(2, BlobView{record});
    statement.run();
  }
}

void store_grant_rows(SQLite::Database& database, const AccountsChange& change) {
  if (change.is_whole && database.tableExists("grants")) database.exec("DELETE FROM grants");
  if (change.grants.empty()) return;
  database.exec(kCreateGrants);
  std::map<std::string, std::optional<Grant>> by_text;
  for (const auto& [key, grant] : change.grants) by_text.emplace(to_string(key), grant);
  store_records(database, "grants", by_text);
}

void store_account_rows(SQLite::Database& database, std::string_view encoded) {
  const auto change = decode_accounts_change(encoded);
  if (!change) throw_damage("a change of the users and tokens cannot be read");
  if (change->is_whole) database.exec("DELETE FROM users; DELETE FROM tokens");
  store_records(database, "users", change->users);
  store_records(database, "tokens", change->tokens);
  store_grant_rows(database, *change);
  database.exec("UPDATE state SET accounts_version = " +
                std::to_string(as_signed(change->version)));
}

void store_members_and_accounts(SQLite::Database& database, const MetaChange& change) {
  if (change.membership) {
    SQLite::Statement update(database, "UPDATE state SET membership = ?");
    update.bind(1, to_text(*change.membership));
    update.exec();
  }
  if (change.accounts) store_account_rows(database, *change.accounts);
}

void store_checkpoint(SQLite::Database& database, const Checkpoint& checkpoint,
                      const Checksums& checksums) {
  const std::string bytes = encode(checkpoint);
  RawStatement update(database.getHandle(), "UPDATE state SET checkpoint = ?");
  update.bind(1, BlobView{bytes});
  update.run();
  if (checkpoint.is_repair) {
    database.exec(kCreateRepair);
    database.exec("REPLACE INTO repair (rowid, pages_digest) VALUES (1, " +
                  std::to_string(as_signed(checkpoint.pages_digest)) + ")");
  }
  database.exec("DELETE FROM checksums WHERE chunk >= " + std::to_string(checksums.chunks()));
  RawStatement replace(database.getHandle(), "REPLACE INTO checksums VALUES (?, ?)");
  for (const std::size_t chunk : checksums.changed_chunks()) {
    if (chunk >= checksums.chunks()) break;
    const std::span<const std::uint64_t> sums = checksums.chunk(chunk);
    replace.bind(1, as_signed(chunk));
    replace.bind(2, BlobView{{reinterpret_cast<const char*>(sums.data()), sums.size_bytes()}});
    replace.run();
  }
}

// The format is stored twice, so that damage is not taken for a later release.
void set_format(SQLite::Database& database, ClusterFormat format) {
  const std::string number = std::to_string(std::to_underlying(format));
  database.exec("PRAGMA user_version = " + number + "; PRAGMA application_id = " + number);
}

}  // namespace

std::filesystem::path state_file_of(const std::filesystem::path& database) {
  return with_suffix(database, "-state");
}

Checkpoint checkpoint_of(const OwnRow& row, const PageLayout& layout, const Checksums& checksums) {
  return {.progress = row.progress,
          .pages = checksums.pages(),
          .own_page = layout.own_page,
          .pages_digest = checksums.digest(),
          .row = row};
}

// The file is built in memory, so that it takes one write and one fsync.
Result<void> StateDatabase::create(const std::filesystem::path& file, std::uint64_t id,
                                   ClusterFormat format, const FirstState* first) {
  const std::string bytes = stamped_file_of([&](SQLite::Database& database) {
    database.exec(kCreateState);
    set_format(database, format);
    const std::uint64_t index = first != nullptr ? first->checkpoint.progress.applied.index : 0;
    database.exec("INSERT INTO state VALUES (" + std::to_string(as_signed(id)) + ", " +
                  std::to_string(as_signed(index)) + ", '', x'', 0)");
    if (first == nullptr) return;
    store_members_and_accounts(database, first->change);
    store_checkpoint(database, first->checkpoint, first->checksums);
  });
  remove_database(file);
  const auto opened = system_disk().open(file, Disk::Access::start_over);
  if (!opened) return fail(opened);
  keep_private(file);
  if (auto written = (*opened)->write(0, bytes); !written) return written;
  if (auto synced = (*opened)->sync(); !synced) return synced;
  return sync_directory(directory_of(file));
}

void StateDatabase::mend(const std::filesystem::path& file) {
  const Result<void> checked = guarded([&]() -> Result<void> {
    StateDatabase(file, Access::read).check_pages();
    return {};
  });
  if (checked) return;
  [[maybe_unused]] const Result<void> mended = guarded([&]() -> Result<void> {
    if (is_stamped(file)) mend_stamped_file(file);
    return {};
  });
}

StateDatabase::StateDatabase(const std::filesystem::path& file, Access access)
    : vfs_(vfs_for(file, access == Access::write)),
      database_(open_state_file(file, access == Access::write, vfs_.get())),
      id_(checked_id(database_)),
      begin_(database_.getHandle(), "BEGIN IMMEDIATE"),
      commit_(database_.getHandle(), "COMMIT"),
      advance_(database_.getHandle(), "UPDATE state SET applied_index = ?"),
      find_(database_.getHandle(), "SELECT outcome FROM outcomes WHERE key = ? AND expires_us > ?"),
      keep_(database_.getHandle(), "INSERT OR REPLACE INTO outcomes VALUES (?, ?, ?)"),
      // With a bare parameter as its limit, SQLite would compile it again for each run.
      remove_expired_(database_.getHandle(),
                      "DELETE FROM outcomes WHERE key IN (SELECT key FROM outcomes "
                      "WHERE expires_us <= ? ORDER BY expires_us, key LIMIT ? + 0)") {
  if (access == Access::read) return;
  use_write_ahead_log(database_);
  database_.exec("PRAGMA cache_size = -16384");
}

void StateDatabase::check_pages() {
  if (vfs_) database_.exec("SELECT count(data) FROM sqlite_dbpage");
}

ClusterFormat StateDatabase::format() {
  return static_cast<ClusterFormat>(database_.execAndGet("PRAGMA user_version").getInt());
}

void StateDatabase::store_format(ClusterFormat format) {
  set_format(database_, format);
}

std::uint64_t StateDatabase::applied_index() {
  return number_in(database_, "SELECT applied_index FROM state");
}

void StateDatabase::load(ClusterMeta& meta) {
  auto membership =
      parse_membership(database_.execAndGet("SELECT membership FROM state").getString());
  if (!membership) throw_damage("the state database has no valid list of members");
  meta.membership = std::move(*membership);
  const std::uint64_t version = number_in(database_, "SELECT accounts_version FROM state");
  meta.accounts.clear();
  if (version == 0) return;
  const bool has_grants = database_.tableExists("grants");
  meta.accounts =
      join_accounts(version, records_in(database_, "users"), records_in(database_, "tokens"),
                    has_grants ? records_in(database_, "grants") : std::vector<std::string>());
  if (!decode_accounts_change(meta.accounts))
    throw_damage("the state database has damaged users or tokens");
}

Checkpoint StateDatabase::checkpoint() {
  const std::string bytes = database_.execAndGet("SELECT checkpoint FROM state").getString();
  Decoder in(bytes);
  Checkpoint checkpoint{.progress = get_progress(in),
                        .pages = in.get<PageNumber>(),
                        .own_page = in.get<PageNumber>(),
                        .pages_digest = in.get<std::uint64_t>()};
  if (checkpoint.own_page == 0) {
    checkpoint.row = {.cluster_id = in.get_string(),
                      .node_id = in.get_string(),
                      .role = in.get_string(),
                      .progress = checkpoint.progress,
                      .sqlite_version = in.get<std::uint32_t>()};
  }
  if (in.failed() || !in.at_end()) throw_damage("the state database has no checkpoint");
  return checkpoint;
}

std::optional<std::uint64_t> StateDatabase::repaired_digest() {
  if (!database_.tableExists("repair")) return std::nullopt;
  return number_in(database_, "SELECT pages_digest FROM repair");
}

std::optional<Checksums> StateDatabase::checksums() {
  Checksums checksums;
  RawStatement chunks(database_.getHandle(),
                      "SELECT CAST(sums AS BLOB) FROM checksums ORDER BY chunk");
  while (chunks.step()) {
    const ValueView sums = chunks.column(0);
    if (!std::holds_alternative<BlobView>(sums)) return std::nullopt;
    for (Decoder in(std::get<BlobView>(sums).bytes); !in.at_end() && !in.failed();)
      checksums.set(checksums.pages() + 1, in.get<std::uint64_t>());
  }
  checksums.note_stored();
  const Checkpoint stored = checkpoint();
  if (checksums.pages() != stored.pages || checksums.digest() != stored.pages_digest)
    return std::nullopt;
  return checksums;
}

std::optional<std::string> StateDatabase::find_outcome(const std::string& key,
                                                       std::int64_t now_us) {
  find_.bind(1, std::string_view(key));
  find_.bind(2, now_us);
  std::optional<std::string> outcome;
  if (find_.step()) outcome = find_.bytes(0);
  find_.reset();
  return outcome;
}

std::uint64_t StateDatabase::bytes_of_outcomes_above(std::size_t bytes, std::int64_t now_us) {
  RawStatement sum(
      database_.getHandle(),
      "SELECT sum(length(outcome)) FROM outcomes WHERE length(outcome) > ? AND +expires_us > ?");
  sum.bind(1, as_signed(bytes));
  sum.bind(2, now_us);
  sum.step();
  return static_cast<std::uint64_t>(sqlite3_column_int64(sum.handle(), 0));
}

void StateDatabase::for_each_outcome(std::int64_t now_us, const OutcomeSink& take) {
  RawStatement rows(
      database_.getHandle(),
      "SELECT key, expires_us, outcome FROM outcomes WHERE +expires_us > ? ORDER BY key");
  rows.bind(1, now_us);
  while (rows.step()) {
    take({.key = rows.bytes(0),
          .expires_us = sqlite3_column_int64(rows.handle(), 1),
          .bytes = rows.bytes(2)});
  }
}

void StateDatabase::add_digests(std::int64_t now_us, ContentDigest& content) {
  ValueDigest digest;
  std::uint64_t keys = 0;
  for_each_outcome(now_us, [&](const StoredOutcome& outcome) {
    ++keys;
    digest.add_text(outcome.key);
    digest.add_integer(outcome.expires_us);
    digest.add_blob(outcome.bytes);
  });
  if (keys != 0) content.tables["_cluster_keys"] = {.digest = digest.finish(), .rows = keys};
  ClusterMeta meta;
  load(meta);
  if (!meta.accounts.empty())
    content.tables["_cluster_accounts"] = {.digest = digest_of(meta.accounts), .rows = 1};
  ValueDigest history;
  std::uint64_t records = 0;
  HistoryStore(database_).for_each_record([&](std::string_view record) {
    ++records;
    history.add_blob(record);
  });
  if (records != 0)
    content.tables["_cluster_history"] = {.digest = history.finish(), .rows = records};
}

void StateDatabase::write(const std::function<void()>& writes) {
  begin_.run();
  try {
    writes();
    const GatheredFrames together(database_.getHandle(), frames_);
    commit_.run();
    together.check_written();
  } catch (...) {
    database_.tryExec("ROLLBACK");
    throw;
  }
}

void StateDatabase::store(std::uint64_t index, std::int64_t now_us, const MetaChange& change) {
  advance_.bind(1, as_signed(index));
  advance_.run();
  store_members_and_accounts(database_, change);
  if (change.outcomes.empty()) return;
  for (const KeyedOutcome& outcome : change.outcomes)
    store({.key = outcome.key, .expires_us = now_us + outcome.keep_us, .bytes = outcome.bytes});
  remove_expired_.bind(1, now_us);
  remove_expired_.bind(2, as_signed(2 * change.outcomes.size() + kRemovedAtLeast));
  remove_expired_.run();
}

void StateDatabase::store(const StoredOutcome& outcome) {
  keep_.bind(1, outcome.key);
  keep_.bind(2, outcome.expires_us);
  keep_.bind(3, BlobView{outcome.bytes});
  keep_.run();
}

void StateDatabase::store(const Checkpoint& checkpoint, const Checksums& checksums) {
  store_checkpoint(database_, checkpoint, checksums);
}

}  // namespace quorate::pages
