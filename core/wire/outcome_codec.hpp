// Encodes the outcome of a transaction with a key, which the engine stores beside the data
// (KeyedOutcome). The format is stored on disk, so it must not change.
#pragma once

#include <string>
#include <string_view>

#include "core/data/answers.hpp"

namespace quorate {

struct KeptOutcome {
  // See IdempotencyKey::request.
  Digest request;
  // Without the lists of nodes, which change over time.
  WriteReceipt receipt;
};

std::string encode(const KeptOutcome& outcome);

// Returns the encoded size of the result.
std::size_t encoded_bytes(const TransactionResult& result);

// Errors: corrupt.
Result<KeptOutcome> decode_kept_outcome(std::string_view bytes);

}  // namespace quorate
