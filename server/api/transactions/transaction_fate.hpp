// What has become of a transaction over several requests whose commit may have been sent. Its
// commit and its rollback have the same idempotency key, so only one of them can happen.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>

#include "core/coordinator/database.hpp"

namespace quorate {

enum class TransactionFate : std::uint8_t { open, in_doubt, committed, rolled_back };

// Returns a transaction that changes nothing, and takes the key from the commit.
Transaction rollback_under(std::string key, const CoreLimits& limits);

boost::asio::awaitable<Result<TransactionFate>> look_up_fate(Database& database, std::string key,
                                                             WriteOptions options);

// The error for a transaction that is sent again after its commit.
Error already_committed();

}  // namespace quorate
