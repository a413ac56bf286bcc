// Creates a database: an empty one, a fork of another, or one from a file. The last two are filled
// while they have no name, so no client sees one that is incomplete.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "core/cluster/database_info.hpp"
#include "server/api/admin/pending_base.hpp"
#include "server/api/cluster_services.hpp"
#include "server/backup/restoring/past_database.hpp"

namespace quorate {

struct NewDatabase {
  std::string name;
  // The database to fork. If empty, the request may upload a file.
  std::string from = {};
  // If set, `from` is taken from the continuous backup, as it was then.
  std::optional<BackupMoment> at = {};
  // 0: no limit.
  std::uint64_t max_bytes = 0;
};

// Returns the database with its size. If an earlier request with the same Idempotency-Key has
// created it, returns that one. The engine must have a directory. Errors: database_exists,
// unknown_database (`from`), and those of PendingBase and copy_past_database().
boost::asio::awaitable<Result<DatabaseInfo>> create_database(const ClusterServices& services,
                                                             const HttpRequest& request,
                                                             NewDatabase wanted);

// Forks a database that is about to be restored, and returns the fork's name. Errors: as above.
boost::asio::awaitable<Result<std::string>> fork_before_restore(const ClusterServices& services,
                                                                const HttpRequest& request,
                                                                std::string name);

// A fork of the present reads the copy of its own process. Error: node_unavailable, on a witness.
boost::asio::awaitable<Result<void>> check_has_copies(const ClusterServices& services);
// Returns what copies that database from the continuous backup, or nothing if there is none.
std::optional<PendingBase::Writer> writer_of_past(const ClusterServices& services,
                                                  PastDatabase past);

// DatabaseDirectory's calls, for a request. Error: not_supported, without a directory.
boost::asio::awaitable<Result<DatabaseInfo>> change_catalog(const ClusterServices& services,
                                                            const HttpRequest& request,
                                                            CatalogChange change);
boost::asio::awaitable<Result<DatabasePage>> read_catalog(const ClusterServices& services,
                                                          const HttpRequest& request,
                                                          DatabaseFilter filter);
// Returns the database of this name with its size, also `main`. Error: unknown_database.
boost::asio::awaitable<Result<DatabaseInfo>> find_in_catalog(const ClusterServices& services,
                                                             const HttpRequest& request,
                                                             std::string name);
DatabaseInfo main_of(const DatabasePage& page);

}  // namespace quorate
