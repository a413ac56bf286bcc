// Encodes the results of a transaction, for log entries and for the outcomes stored under keys. The
// format is stored on disk, so it must not change.
#pragma once

#include "base/data/bytes.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Returns the approximate memory size of the result.
std::size_t size_of(const TransactionResult& result);

void put(Encoder& out, const TransactionResult& result);
TransactionResult get_transaction_result(Decoder& in);

}  // namespace quorate
