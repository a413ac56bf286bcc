// A node's catalog, as of the last entry that has been delivered to it.
//
// Threads: any.
#pragma once

#include <atomic>
#include <mutex>
#include <optional>

#include "core/catalog/catalog.hpp"
#include "core/host/node_runtime.hpp"

namespace quorate {

class NodeCatalog {
 public:
  // nullopt: the node lacks its catalog, and has to fetch it.
  NodeCatalog(const NodeRuntime& node, std::optional<Catalog> catalog)
      : node_(node),
        is_known_(catalog.has_value()),
        catalog_(std::move(catalog).value_or(Catalog())),
        changed_index_(catalog_.position().index) {}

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

  // See Catalog::apply().
  Result<void> apply(const Entry& entry);
  // The log has had no entries of other databases up to here.
  void begin_at(Position position);

 private:
  const NodeRuntime& node_;
  const bool is_known_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  Catalog catalog_;
  // Written under mutex_.
  std::atomic<Index> changed_index_;
};

// The error for a database that this node cannot serve at the moment.
Error database_not_open(const NodeId& node, std::string message);

}  // namespace quorate
