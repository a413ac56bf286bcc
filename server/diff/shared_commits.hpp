// Keeps the undo of one commit from reversing what other clients have written in it. Blocks, and
// throws ThrownError.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "server/diff/diff_job.hpp"

namespace quorate {

// Throws malformed_request if the job undoes all of one commit, and `count` returns more than one,
// or nullopt for an unknown number.
void refuse_shared_commit(const DiffJob& job, Index from,
                          const std::function<std::optional<std::uint64_t>()>& count);

// Returns how many transactions of SQL the job's last entry has, at least.
std::uint64_t transactions_in_last_entry(const DiffJob& job);

}  // namespace quorate
