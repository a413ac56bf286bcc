// Translates between the names by which clients know databases and the ids in accounts. The leader
// confirms each result, because a name that this process knows may belong to a former database.
// The arguments must outlive the coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <set>
#include <string>

#include "protocol/databases/database_id.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate {

using DatabaseNames = std::map<DatabaseId, std::string>;
using DatabaseIds = std::map<std::string, DatabaseId>;

// Leaves out the databases that have been deleted. Asks nobody if there is none besides `main`.
boost::asio::awaitable<Result<DatabaseNames>> names_of_databases(const ClusterServices& services,
                                                                 const std::set<DatabaseId>& ids);

// Leaves out the names that no database has. The names must be valid, and not `main`. Error:
// not_supported, if the engine has only `main`.
boost::asio::awaitable<Result<DatabaseIds>> ids_of_databases(const ClusterServices& services,
                                                             const std::set<std::string>& names);

// The same for one name, which may be `main`. Errors: malformed_request, for a bad name;
// not_found (unknown_database).
boost::asio::awaitable<Result<DatabaseId>> id_of_database(const ClusterServices& services,
                                                          const std::string& name);

}  // namespace quorate
