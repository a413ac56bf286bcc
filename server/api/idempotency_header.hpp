// The Idempotency-Key header (draft-ietf-httpapi-idempotency-key-header): a write with a key is
// applied only once, however often it is sent.
#pragma once

#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/transaction.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

inline constexpr std::size_t kMaxIdempotencyKeyBytes = 255;
// Leaves room for # and a number.
inline constexpr std::size_t kMaxUploadKeyBytes = 234;

// Returns the key of the request, or nullopt. Accepts the key with or without the double quotes
// that the draft requires. Error: malformed_request.
Result<std::optional<std::string>> idempotency_key_of(const HttpRequest& request);

// Returns the key of an upload, or an empty string. Its transactions have it too, followed by # and
// their number. Error: malformed_request.
Result<std::string> upload_key_of(const HttpRequest& request);

// Sets the key of a transaction, which must be complete otherwise.
void give_key(Transaction& transaction, std::string key, const CoreLimits& limits);

// Sets the key of the transaction if the request has one. Error: malformed_request.
Result<void> take_idempotency_key(const HttpRequest& request, const CoreLimits& limits,
                                  Transaction& transaction);

// Returns malformed_request unless the key has 1 to kMaxIdempotencyKeyBytes printable ASCII
// characters.
Result<void> check_idempotency_key(std::string_view key);

}  // namespace quorate
