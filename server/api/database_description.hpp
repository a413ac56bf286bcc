// Asks the leader what the catalog says of a served database.
#pragma once

#include <utility>

#include "server/api/served_database.hpp"
#include "server/http/await_result.hpp"

namespace quorate {

// `main` has the defaults. `served` must outlive the coroutine. Error: database_gone().
inline boost::asio::awaitable<Result<DatabaseInfo>> describe_served(const ServedDatabase& served,
                                                                    WriteOptions options) {
  auto start = [&](Database::Callback<DatabaseInfo> done) {
    served.entry.describe(options, std::move(done));
  };
  co_return co_await await_result<DatabaseInfo>(options.deadline, std::move(start));
}

}  // namespace quorate
