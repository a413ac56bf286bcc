// Reads and changes what the cluster knows about one database. It leads to no other database.
//
// Threads and callbacks: as for Database.
#pragma once

#include <utility>

#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database_directory.hpp"

namespace quorate {

class CatalogEntry {
 public:
  // Without a directory, the database has the default settings. Both must outlive it.
  CatalogEntry(Cluster& cluster, DatabaseDirectory* directory, DatabaseId id)
      : cluster_(cluster), directory_(directory), id_(id) {}

  // See Cluster::verify().
  void verify(WriteOptions options, Database::Callback<VerifyReport> done) const {
    options.database = id_;
    cluster_.verify(std::move(options), std::move(done));
  }

  // Error of the others: database_gone().

  // What this process knows, which may lag. Cheap.
  std::optional<DatabaseInfo> known() const {
    return directory_ == nullptr ? DatabaseInfo() : directory_->known_database(id_);
  }
  // Linearizable.
  void describe(WriteOptions options, Database::Callback<DatabaseInfo> done) const {
    if (directory_ == nullptr) return done(DatabaseInfo());
    directory_->list_databases({.ids = std::vector{id_}}, std::move(options),
                               [done = std::move(done)](Result<DatabasePage> page) mutable {
                                 if (!page) return done(fail(page));
                                 if (page->databases.empty()) return done(fail(database_gone()));
                                 done(std::move(page->databases.front()));
                               });
  }
  // Changes the settings that `change` has.
  void update(CatalogChange change, WriteOptions options,
              Database::Callback<DatabaseInfo> done) const {
    if (directory_ == nullptr)
      return done(fail(ErrorCode::not_supported, "This database has no settings."));
    change.kind = CatalogChange::Kind::update;
    change.id = id_;
    directory_->change_catalog(std::move(change), std::move(options), std::move(done));
  }
  // Asks the leader about the mount that owns the database, or with 0 about all.
  void find_mount(MountId mount, WriteOptions options, Database::Callback<MountList> done) const {
    if (directory_ == nullptr) return done(MountList());
    directory_->call_mounts({.id = mount}, std::move(options), std::move(done));
  }
  // See MountsCall::succeeds.
  void name_successor(MountId mount, WriteOptions options,
                      Database::Callback<MountList> done) const {
    if (directory_ == nullptr) return done(MountList());
    directory_->call_mounts({.id = mount, .succeeds = id_}, std::move(options), std::move(done));
  }

 private:
  Cluster& cluster_;
  DatabaseDirectory* directory_;
  DatabaseId id_;
};

}  // namespace quorate
