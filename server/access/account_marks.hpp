// Tells a user from earlier ones of the same name, whose idempotency keys and stored results must
// not become theirs. A removal leaves a mark, which is stored as a token that nobody can log in
// with.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "core/cluster/accounts.hpp"

namespace quorate {

// Adds the mark to a change that removes this user. Drops those marks of unused names whose results
// have expired.
void mark_removal(const Accounts& before, const std::string& user, std::int64_t now_ms,
                  std::chrono::milliseconds key_retention, AccountsChange& change);

// Returns a text that no other user of this name has had. It is empty for the first.
std::string account_mark(const Accounts& accounts, const std::string& user);

bool is_account_mark(const Token& token);

}  // namespace quorate
