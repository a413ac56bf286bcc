// The state of a cluster as of one position in the log: its databases besides `main`, and the
// ClusterRecord. It depends on the entries alone, so all nodes have the same.
//
// A plain value; not thread-safe.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/catalog/cluster_record.hpp"
#include "core/cluster/database_info.hpp"
#include "core/consensus/types.hpp"

namespace quorate {

struct DatabaseRecord {
  DatabaseInfo info;
  Position created;
  // The last entry that a replica commits: any of its own but a part that does not end its batch.
  // Equal to `created` as long as the database is empty.
  Position last;

  bool operator==(const DatabaseRecord&) const = default;
};

class Catalog {
 public:
  // The ids of this many deleted databases are remembered.
  static constexpr std::size_t kMaxDropped = 10'000;

  // An empty catalog.
  explicit Catalog(Position position = {}) : position_(position) {}

  Position position() const { return position_; }
  const std::map<DatabaseId, DatabaseRecord>& records() const { return records_; }
  // Both return null if there is none. Valid until the next apply().
  const DatabaseRecord* find(DatabaseId id) const;
  const DatabaseRecord* find(std::string_view name) const;
  bool was_dropped(DatabaseId id) const { return dropped_.contains(id); }
  // Leaves all sizes at 0.
  DatabasePage page(const DatabaseFilter& filter) const;

  // False until set_cluster(), also for a stored one that lacks it. See state_in_main.hpp.
  bool knows_cluster() const { return knows_cluster_; }
  const ClusterRecord& cluster() const { return cluster_; }
  // Replaces the record. Changes that apply() has taken while there was none are applied to it.
  void set_cluster(ClusterRecord cluster);
  // For a restore or a recovery: the cluster continues with these members, in the newest format.
  void begin_cluster(const Membership& membership);
  // Forgets all databases, but not as deleted: a node leaves their files alone.
  void drop_databases();

  // Takes the next entry, of any kind and database. A change of the catalog may be refused, and
  // then only moves the position. Errors: precondition_failed (database_exists), not_found
  // (unknown_database), malformed_request, limit_exceeded; corrupt, if it cannot be decoded.
  Result<void> apply(const Entry& entry);

  // The bytes have no checksum.
  std::string encode() const;
  // Error: corrupt.
  static Result<Catalog> decode(std::string_view bytes);

  // Ignores cluster(), which may be ahead.
  bool operator==(const Catalog& other) const;

 private:
  Result<void> create(const CatalogChange& change);
  Result<void> update(const CatalogChange& change);
  void drop(DatabaseId id);
  Result<void> check_free(const std::string& name) const;
  void add(DatabaseRecord record);

  Position position_;
  bool knows_cluster_ = false;
  ClusterRecord cluster_;
  // The changes that wait for set_cluster(), with their indexes.
  std::vector<std::pair<Index, CatalogChange>> early_changes_;
  std::map<DatabaseId, DatabaseRecord> records_;
  std::map<std::string, DatabaseId, std::less<>> names_;
  // Those of them that are volumes.
  std::map<std::string, DatabaseId, std::less<>> volumes_;
  std::unordered_set<DatabaseId> dropped_;
  // The same ids, oldest first.
  std::deque<DatabaseId> drop_order_;
};

// Whether a log that begins after `base`, with this membership, has every entry of the catalog. The
// first entry of a cluster is never one, nor is any from before it could have further databases.
inline bool has_whole_catalog(Position base, const Membership& membership) {
  return membership.format < ClusterFormat::databases ||
         (membership.format >= ClusterFormat::catalog && base.index <= 1);
}

// The payload of EntryKind::catalog.
std::string encode(const CatalogChange& change);
// Error: corrupt.
Result<CatalogChange> decode_catalog_change(std::string_view bytes);

}  // namespace quorate
