// Replaces the data of a database that is being served.
#pragma once

#include "server/api/admin/pending_base.hpp"
#include "server/api/served_database.hpp"

namespace quorate {

// Returns the index of the replacement, once the nodes that run serve it, or have had some seconds.
boost::asio::awaitable<Result<std::uint64_t>> install_base(
    const ServedDatabase& served, const HttpRequest& request, PendingBase& base,
    PendingBase::BeforeEnd before_end = nullptr);

}  // namespace quorate
