// A node's catalog, as of the last entry that has been delivered to it.
//
// Threads: any.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>

#include "core/catalog/catalog.hpp"
#include "core/services/node_accounts.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

class NodeCatalog {
 public:
  // Without `is_known`, the node has to fetch its catalog, and this one has only what `main` knows
  // of the cluster. Keeps `accounts` up to date.
  NodeCatalog(const NodeRuntime& node, NodeAccounts& accounts, Catalog catalog, bool is_known);

  // Never null. Logins must go by accounts(), because these accounts may be a spare copy.
  std::shared_ptr<const ClusterRecord> cluster() const;
  std::shared_ptr<const ClusterSettings> settings() const;
  const NodeAccounts& accounts() const { return accounts_; }
  bool is_known() const { return is_known_; }
  // Returns what `use` makes of the catalog, which is empty unless it is known. Holds a lock.
  template <typename Use>
  auto read(Use use) const {
    const std::lock_guard lock(mutex_);
    return use(catalog_);
  }
  Index index() const {
    return read([](const Catalog& catalog) { return catalog.position().index; });
  }
  // No entry after this one has changed the databases or their settings.
  Index changed_index() const { return changed_index_; }
  // Errors: database_gone(); node_unavailable (database_not_open), if the node lacks the catalog or
  // the entry that creates the database.
  Result<DatabaseRecord> find(DatabaseId id) const;
  // Returns the index of DatabaseRecord::last, or 0 if there is no such database.
  Index last_of(DatabaseId id) const;
  // Whether a replica at this position may be of this log. One that is beyond the catalog may.
  bool allows(DatabaseId id, Position stored) const;

  // Takes each entry of `main` before apply() does, also if the catalog is unknown or beyond it.
  // Returns whether cluster() has changed. Error: corrupt.
  Result<bool> follow(const Entry& entry);
  // `main` has no stored record, because the log reaches back to where it is durable.
  void set_last_of_main(Position last);
  // See Catalog::apply().
  Result<void> apply(const Entry& entry);

 private:
  // These require the mutex.
  const DatabaseRecord* record_of(DatabaseId id) const {
    return id == kMainDatabase ? &main_ : catalog_.find(id);
  }
  void publish();

  const NodeRuntime& node_;
  NodeAccounts& accounts_;
  const bool is_known_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  Catalog catalog_;
  DatabaseRecord main_{.info = {.name = std::string(kMainName)}, .created = {}, .last = {}};
  // Guarded by mutex_.
  std::shared_ptr<const ClusterRecord> cluster_;
  // Written under mutex_.
  std::atomic<Index> changed_index_;
};

// The error for a database that this node cannot serve at the moment.
Error database_not_open(const NodeId& node, std::string message);

}  // namespace quorate
