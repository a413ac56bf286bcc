// The row of _cluster_meta, which says whose copy a database file is and how far it has come. It is
// alone in its page, which each node writes for itself. A plain database keeps the same fields
// elsewhere (header_stamp.hpp).
//
// Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "base/data/bytes.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

// These two judge the number that a file has for its ClusterFormat.
inline bool is_later_format(std::optional<std::int64_t> number) {
  return number > std::to_underlying(kNewestFormat);
}
inline bool is_format_of_pages(std::optional<std::int64_t> number) {
  return number >= std::to_underlying(ClusterFormat::pages) && !is_later_format(number);
}

// What every entry may change.
struct CopyProgress {
  // As in ClusterMeta.
  Position applied;
  Digest digest;
  ConsistencyMode mode = ConsistencyMode::quorum;
  std::int64_t clock_us = 0;
  std::int64_t elapsed_us = 0;
  bool operator==(const CopyProgress&) const = default;
};

void put(Encoder& out, const CopyProgress& progress);
CopyProgress get_progress(Decoder& in);

CopyProgress progress_of(const ClusterMeta& meta);
// Returns a meta that has nothing else.
ClusterMeta meta_of(const CopyProgress& progress);

struct OwnRow {
  std::string cluster_id;
  std::string node_id;
  std::string role;
  CopyProgress progress;
  // The last entry that is in the file without its write-ahead log; 0 if unknown.
  std::uint64_t log_base = 0;
  // The cluster has had users, so that a lost state must not be replaced with an empty one.
  bool has_accounts = false;
  // A random number that the state database has, too.
  std::uint64_t state_id = 0;
  std::uint64_t pages_digest = 0;
  // SQLITE_VERSION_NUMBER of the SQLite that has computed the indexes, or kApplicationsSqlite.
  std::uint32_t sqlite_version = 0;
  // Never above the format of the state database, and never lowered. It keeps out an earlier
  // release, which would take the log for damaged.
  ClusterFormat format = ClusterFormat::pages;
};

// Returns the row's part of the meta.
ClusterMeta meta_of(const OwnRow& row);

// Replaces Quorate's tables, of any release, with an empty _cluster_meta.
void create_own_table(SQLite::Database& database);

// Returns the page of _cluster_meta, or 0 if there is no such table.
PageNumber find_own_page(SQLite::Database& database);

// Returns the page with this row. Fails with SQLITE_TOOBIG if the row does not fit.
std::string own_page_with(const OwnRow& row, const PageLayout& layout);

// Returns the format of the database, which is 2 for release 0.2 and earlier, or nullopt if it has
// never belonged to a cluster.
std::optional<std::int64_t> find_file_format(SQLite::Database& database);

// Throws ThrownError with identity_mismatch.
[[noreturn]] void throw_later_format(const SQLite::Database& database, std::int64_t format);

// Precondition: is_format_of_pages(). Fails with SQLITE_CORRUPT if the row is not as written.
OwnRow load_own_row(SQLite::Database& database);

// Returns the position in a database of any format, in the open read transaction if there is one.
Position load_position(SQLite::Database& database);

}  // namespace quorate::pages
