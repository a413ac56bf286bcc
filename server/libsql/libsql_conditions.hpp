// The conditions that decide whether a step of a batch runs.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "server/libsql/libsql_json.hpp"

namespace quorate {

// `answers` has those of the steps before; nullopt for one that was skipped. As in libSQL's server,
// `error` is the opposite of `ok`, so it also holds for such a step.
bool holds(const LibsqlCondition& condition,
           const std::vector<std::optional<Result<LibsqlAnswer>>>& answers, bool is_autocommit);

bool refers_to(const LibsqlCondition& condition, std::size_t step);

// Rewrites it for a batch that begins with the step after those of `answers`.
void count_from_next_step(LibsqlCondition& condition,
                          const std::vector<std::optional<Result<LibsqlAnswer>>>& answers);

}  // namespace quorate
