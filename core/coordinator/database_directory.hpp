// Creates, finds and deletes the databases of a cluster that Quorate replicates itself.
//
// A database is filled from a base like this: create it without a name, restore() the base into it,
// and then give it its name. One that stays without a name is dropped after a while.
//
// Threads: as for Cluster.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "core/cluster/database_info.hpp"
#include "core/coordinator/database.hpp"

namespace quorate {

class Catalog;
class SnapshotPipe;

class DatabaseDirectory {
 public:
  virtual ~DatabaseDirectory() = default;

  // Commits the change, and returns the database as it is then; only its id, after a drop. The
  // caller draws the id of a new one at random.
  // Errors: those of Catalog::apply().
  virtual void change_catalog(CatalogChange change, WriteOptions options,
                              Database::Callback<DatabaseInfo> done) = 0;
  // Linearizable.
  virtual void list_databases(DatabaseFilter filter, WriteOptions options,
                              Database::Callback<DatabasePage> done) = 0;
  // Passes a mount's report to the leader, or asks it for those of mounts. Linearizable. Errors:
  // overloaded, if there are too many; not_permitted, for the id of another user's mount.
  virtual void call_mounts(MountsCall call, WriteOptions options,
                           Database::Callback<MountList> done) = 0;

  // Returns the way to a database, which may be `main`. It opens nothing, and must not outlive this
  // object. Once the database is deleted, requests fail with database_gone().
  virtual std::shared_ptr<Database> database(const DatabaseInfo& info) = 0;
  // See Cluster::verify() and SnapshotStreamer::start().
  virtual void verify(DatabaseId id, WriteOptions options,
                      Database::Callback<VerifyReport> done) = 0;
  virtual void stream_snapshot(DatabaseId id, const std::shared_ptr<SnapshotPipe>& pipe,
                               bool yields) = 0;

  // --- what the data nodes of this process know, which may lag; `main` is not among it ---

  // Both are cheap.
  virtual std::optional<DatabaseInfo> known_database(std::string_view name) const = 0;
  virtual std::optional<DatabaseInfo> known_database(DatabaseId id) const = 0;
  // Returns a copy, which takes about a millisecond for each 5,000 databases. Null if no data node
  // here has a catalog. Without further databases, it is empty.
  virtual std::shared_ptr<const Catalog> known_catalog() const = 0;
  // Changes whenever known_catalog() has other databases or settings than before. Cheap.
  virtual std::uint64_t catalog_changes() const = 0;

  // Calls the listener whenever a node of this process has applied an entry of a database, `main`
  // included, on a thread of that node. A restore or a snapshot moves a database without a call.
  // It must not block or call the cluster. There is one
  // listener: this replaces it, or removes it, and waits until the former one has returned.
  virtual void on_progress(std::function<void(DatabaseId)> listener) = 0;
};

}  // namespace quorate
