// What a place holds of a cluster's backups: snapshots of the content, and the parts of the log in
// between. The names of the files tell everything that is needed to choose among them:
//
//   CLUSTER/snapshot-INDEX-TIME-PARTS-DIGEST  its parts are complete; holds the key's fingerprint
//   CLUSTER/part-INDEX-TIME-NUMBER            a part of the snapshot's file
//   CLUSTER/log-FIRST-LAST-TIME-DIGEST        entries, and the digest of the content after the last
//   CLUSTER/log-FIRST-LAST-TIME-open          entries that count only once such a file follows
//   CLUSTER/check-INDEX-TIME                  a restore of this index has passed its check
//   CLUSTER/manifest-INDEX-TIME-AFTER         the databases besides `main`, and their snapshots
//   CLUSTER/databases/ID-part-...             a part of such a snapshot
//   CLUSTER/lost-ID-INDEX                     this database needs a snapshot, of INDEX or later
//   CLUSTER/keeper                            who may add files (timeline_claim.hpp)
//
// Snapshots and digests are those of `main`. A snapshot's name ends in `-databases` if the cluster
// has a catalog, and that of a log if it changes that.
//
// TIME is in milliseconds since 1970. Nothing later is in the file. CLUSTER names a timeline, which
// is one history of a cluster. The first has the cluster's id, and the others a timeline_name().
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/util/digest.hpp"
#include "core/consensus/types.hpp"
#include "server/backup/stores/backup_store.hpp"

namespace quorate {

// Stands in a name if `main` could not tell its digest.
inline constexpr Digest kUnknownDigest{.high = ~0ULL, .low = ~0ULL};

struct BackupSnapshot {
  Index index = 0;
  std::int64_t time_ms = 0;
  // 0 for a snapshot that could not be taken.
  std::uint64_t parts = 0;
  // Of the content.
  Digest digest = {};
  bool has_all_parts = true;
  DatabaseId database = kMainDatabase;
  // For `main`: only a manifest tells which other databases there are. The snapshot's own position
  // may then be lower than `index`, if all entries in between are of those.
  bool has_databases = false;
};

struct BackupLog {
  Index first = 0;
  Index last = 0;
  std::int64_t time_ms = 0;
  // nullopt if the file is open (server/backup/format/log_cutter.hpp).
  std::optional<Digest> digest;
  bool changes_catalog = false;
};

// Names a ManifestContent (server/backup/format/manifest_content.hpp). With the log after
// `log_after`, it restores each of its databases at `index` or later.
struct BackupManifest {
  Index index = 0;
  std::int64_t time_ms = 0;
  Index log_after = 0;
  // False if it only stands for a snapshot of `main` from before there were other databases.
  bool is_stored = true;
  // It lacks some snapshots, for which earlier manifests stand in.
  bool is_partial = false;
};

// No snapshot so far leads a database to the end of the log. The next must have this index.
using BackupLoss = std::pair<DatabaseId, Index>;

// A part that belongs to no snapshot, because an upload or a removal did not end.
struct StrayPart {
  std::string name;
  std::int64_t time_ms = 0;
};

struct BackupCheck {
  Index index = 0;
  std::int64_t time_ms = 0;
};

std::string name_of(const BackupSnapshot& snapshot);
std::string name_of_part(const BackupSnapshot& snapshot, std::uint64_t number);
std::string name_of(const BackupLog& log);
std::string name_of(const BackupCheck& check);
std::string name_of(const BackupManifest& manifest);
std::string name_of(const BackupLoss& loss);
// Returns the TIME in a name of name_of_part() for another database than `main`, else nullopt.
std::optional<std::int64_t> time_of_database_part(std::string_view name);
inline std::string name_of(const StrayPart& part) {
  return part.name;
}

struct BackupCatalog {
  std::string cluster_id;
  // Both in the order of their indexes.
  std::vector<BackupSnapshot> snapshots = {};
  std::vector<BackupLog> logs = {};
  // In the order of their times.
  std::vector<BackupCheck> checks = {};
  std::vector<StrayPart> strays = {};
  std::vector<BackupManifest> manifests = {};
  std::set<BackupLoss> losses = {};

  // Returns the name that a file of this timeline has in the store.
  std::string path_of(const std::string& name) const { return cluster_id + "/" + name; }
  // Whether the cluster has had a catalog.
  bool has_databases() const;
  // Returns the manifests, also those that are not stored, in the order of their times.
  std::vector<BackupManifest> all_manifests() const;
  // The parts of the log that follow the snapshot without a gap. The last one is not open.
  std::vector<BackupLog> logs_after(const BackupSnapshot& snapshot) const {
    return logs_after(snapshot.index);
  }
  std::vector<BackupLog> logs_after(Index end) const;
  // The last index of those, or the given one if there are none.
  Index reach_from(Index index) const;
  // The end of what can be restored without a gap: where to go on. Empty if there is no snapshot.
  struct End {
    Index index = 0;
    Digest digest;
  };
  std::optional<End> end() const;
  // The first and last index of each range after the first snapshot that the log skips.
  std::vector<std::pair<Index, Index>> gaps() const;
  // The highest index and the latest time of any snapshot or log; 0 if there is none.
  Index last_index() const;
  std::int64_t last_written_ms() const;
};

// Returns ID-copy-TIME for a copy of a server's files, and else ID.TIME.
std::string timeline_name(const std::string& cluster_id, bool is_copy, std::int64_t time_ms);
bool is_timeline_of(std::string_view name, const std::string& cluster_id);
bool is_timeline_of_copy(std::string_view name, const std::string& cluster_id);

// Errors: those of BackupStore::list().
Result<std::vector<BackupCatalog>> read_catalogs(BackupStore& store);

// Returns a time such as 2026-05-01T12:30:00Z.
std::string time_text(std::int64_t time_ms);
// Returns "index 7, of 2026-05-01T12:30:00Z".
std::string place_text(Index index, std::int64_t time_ms);

// Returns the fingerprint of the key that the backup is encrypted with: empty if it is not, nullopt
// if no snapshot tells. Errors: io_error.
Result<std::optional<std::string>> read_fingerprint(BackupStore& store,
                                                    const BackupCatalog& catalog);
// Errors: not_permitted unless the store has the backup's key, or both have none; io_error.
Result<void> check_key(BackupStore& store, const BackupCatalog& catalog);

// Files begin with a checksum, are compressed if that saves something, and are then encrypted if
// the store has a key. Errors: those of BackupStore::put().
Result<void> write_file(BackupStore& store, const BackupCatalog& catalog, const std::string& name,
                        std::string_view bytes);
// Whether this error of read_file() means that trying again will not help.
inline bool is_lost(const Error& error) {
  return error.code == ErrorCode::corrupt || error.code == ErrorCode::not_found;
}
// Returns what was packed into this file. Errors: corrupt, and those of BackupStore::get().
Result<std::string> read_file(BackupStore& store, const BackupCatalog& catalog,
                              const std::string& name);

}  // namespace quorate
