// The SQLite file beside a node's database with what is not in its pages: the members, users and
// tokens, the outcomes of keys, the history of rows, and the checksums of the pages. Each node
// updates it from the same log entries. Each of its pages is checked when it is read.
//
// Threads: one at a time. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/pages/checks/checked_vfs.hpp"
#include "engines/sqlite/pages/layout/checksums.hpp"
#include "engines/sqlite/pages/layout/own_row.hpp"

namespace quorate::pages {

std::filesystem::path state_file_of(const std::filesystem::path& database);

struct StoredOutcome {
  std::string_view key;
  // By CopyProgress::elapsed_us.
  std::int64_t expires_us = 0;
  std::string_view bytes;
};
using OutcomeSink = std::function<void(const StoredOutcome&)>;

// The entry as of which the checksums are stored. The database is durable up to there.
struct Checkpoint {
  CopyProgress progress;
  PageNumber pages = 0;
  PageNumber own_page = 0;
  std::uint64_t pages_digest = 0;
  // Stored only for a plain database, and without the fields of its header's stamp.
  OwnRow row = {};
  // The log does not lead to these pages. Read back with StateDatabase::repaired_digest().
  bool is_repair = false;
};

// The checksums must be as of the row's entry.
Checkpoint checkpoint_of(const OwnRow& row, const PageLayout& layout, const Checksums& checksums);

// What a new state database has from the start.
struct FirstState {
  Checkpoint checkpoint;
  Checksums checksums;
  // Only its members and accounts count.
  MetaChange change;
};

class StateDatabase {
 public:
  enum class Access : std::uint8_t { read, write };

  // Replaces the file with a new state, durably. It is empty if `first` is null. Errors: io_error,
  // disk_full.
  static Result<void> create(const std::filesystem::path& file, std::uint64_t id,
                             ClusterFormat format = ClusterFormat::pages,
                             const FirstState* first = nullptr);
  // Repairs what mend_stamped_file() can. Otherwise leaves the file as it is, and does not fail. No
  // connection may be writing.
  static void mend(const std::filesystem::path& file);
  // To write, a file without stamps gets them first. If it has no room for that, or is damaged, it
  // is used unchecked. See also throw_later_format().
  StateDatabase(const std::filesystem::path& file, Access access);

  SQLite::Database& database() { return database_; }
  // See OwnRow::state_id.
  std::uint64_t id() const { return id_; }
  ClusterFormat format();

  // Reads all pages, and fails with SQLITE_IOERR_DATA at one that is wrong.
  void check_pages();
  // Whether any connection has read a wrong page since the writer opened the file.
  bool has_met_damage() const { return vfs_ && vfs_->ledger().has_damage(); }

  // The last entry that has changed the state, or a later one.
  std::uint64_t applied_index();
  // Fills in the membership and the accounts.
  void load(ClusterMeta& meta);
  Checkpoint checkpoint();
  // The digest of the pages at the last checkpoint that was a repair, if there has been one.
  std::optional<std::uint64_t> repaired_digest();
  // Returns nullopt if they are not those of the checkpoint.
  std::optional<Checksums> checksums();
  // `now_us` is CopyProgress::elapsed_us. Outcomes that have expired are left out.
  std::optional<std::string> find_outcome(const std::string& key, std::int64_t now_us);
  std::uint64_t bytes_of_outcomes_above(std::size_t bytes, std::int64_t now_us);
  void for_each_outcome(std::int64_t now_us, const OutcomeSink& take);
  // Adds "_cluster_keys", "_cluster_accounts" and "_cluster_history" to the tables, unless they
  // are empty.
  void add_digests(std::int64_t now_us, ContentDigest& content);

  // Runs the writes below in one transaction.
  void write(const std::function<void()>& writes);
  void store(std::uint64_t index, std::int64_t now_us, const MetaChange& change);
  void store(const StoredOutcome& outcome);
  void store_format(ClusterFormat format);
  // Stores the checksums that have changed.
  void store(const Checkpoint& checkpoint, const Checksums& checksums);

 private:
  // Null if the file has no stamps.
  const std::shared_ptr<CheckedVfs> vfs_;
  SQLite::Database database_;
  const std::uint64_t id_;
  RawStatement begin_;
  RawStatement commit_;
  RawStatement advance_;
  RawStatement find_;
  RawStatement keep_;
  RawStatement remove_expired_;
  std::string frames_;
};

}  // namespace quorate::pages
