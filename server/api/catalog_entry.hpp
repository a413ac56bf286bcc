// Reads and changes what the cluster knows about one database. It leads to no other database.
//
// It must outlive its coroutines.
#pragma once

#include <utility>

#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database_directory.hpp"
#include "server/http/await_result.hpp"

namespace quorate {

class CatalogEntry {
 public:
  // Without a directory, the database has the default settings. Both must outlive it.
  CatalogEntry(Cluster& cluster, DatabaseDirectory* directory, DatabaseId id)
      : cluster_(cluster), directory_(directory), id_(id) {}

  // See Cluster::verify().
  boost::asio::awaitable<Result<VerifyReport>> verify(WriteOptions options) const {
    options.database = id_;
    auto start = [&](auto done) { cluster_.verify(options, std::move(done)); };
    co_return co_await await_result<VerifyReport>(options.deadline, start);
  }

  // Error of the others: database_gone().

  // What this process knows, which may lag. Cheap.
  std::optional<DatabaseInfo> known() const {
    return directory_ == nullptr ? DatabaseInfo() : directory_->known_database(id_);
  }
  // Linearizable.
  boost::asio::awaitable<Result<DatabaseInfo>> describe(WriteOptions options) const {
    if (directory_ == nullptr) co_return DatabaseInfo();
    Result<DatabasePage> page = co_await await_call(*directory_, &DatabaseDirectory::list_databases,
                                                    {.ids = std::vector{id_}}, std::move(options));
    if (!page) co_return fail(page);
    if (page->databases.empty()) co_return fail(database_gone());
    co_return std::move(page->databases.front());
  }
  // Changes the settings that `change` has.
  boost::asio::awaitable<Result<DatabaseInfo>> update(CatalogChange change,
                                                      Deadline deadline) const {
    if (directory_ == nullptr)
      co_return fail(ErrorCode::not_supported, "This database has no settings.");
    change.kind = CatalogChange::Kind::update;
    change.id = id_;
    co_return co_await await_call(*directory_, &DatabaseDirectory::change_catalog,
                                  std::move(change), {.deadline = deadline});
  }
  // Asks the leader about the mount that owns the database, or with 0 about all. The list is empty
  // if the mount has no report.
  boost::asio::awaitable<Result<MountList>> find_mount(MountId mount, Deadline deadline) const {
    if (directory_ == nullptr) co_return MountList();
    co_return co_await await_call(*directory_, &DatabaseDirectory::call_mounts, {.id = mount},
                                  {.deadline = deadline});
  }
  // See MountsCall::succeeds.
  boost::asio::awaitable<Result<MountList>> name_successor(MountId mount, Deadline deadline) const {
    if (directory_ == nullptr) co_return MountList();
    co_return co_await await_call(*directory_, &DatabaseDirectory::call_mounts,
                                  {.id = mount, .succeeds = id_}, {.deadline = deadline});
  }

 private:
  Cluster& cluster_;
  DatabaseDirectory* directory_;
  DatabaseId id_;
};

}  // namespace quorate
