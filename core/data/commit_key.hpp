// The idempotency key under which a transaction that may take several requests commits.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

inline constexpr std::string_view kCommitKeyPrefix = "interactive-";

inline std::string commit_key(const std::string& transaction_id) {
  return std::string(kCommitKeyPrefix) + transaction_id;
}

// A user's name may stand before a stored key, on a line of its own.
inline bool is_commit_key(std::string_view stored) {
  return stored.substr(stored.find('\n') + 1).starts_with(kCommitKeyPrefix);
}

}  // namespace quorate
