#include "engines/common/query_parts.hpp"

#include <algorithm>
#include <chrono>

#include "engines/common/statement_reach.hpp"

namespace quorate {

Result<QueryResult> query_parts(const Query& query,
                                const std::function<Result<QueryResult>(const Query&)>& run) {
  Query first = query;
  first.others.clear();
  // They share the time that the user has for one.
  const auto time = statement_time(query.rights);
  const auto now = std::chrono::steady_clock::now();
  if (time != std::chrono::microseconds::max())
    first.deadline = std::min(query.deadline, now + time);
  Result<QueryResult> all = run(first);
  if (!all) {
    all.error().statement = 0;
    return all;
  }
  std::size_t left = query.max_bytes - std::min(query.max_bytes, all->written_bytes);
  for (const Query& other : query.others) {
    Query next = first;
    next.sql = other.sql;
    next.parameters = other.parameters;
    next.max_rows = other.max_rows;
    next.repetition = other.repetition;
    next.max_bytes = left;
    Result<QueryResult> result = run(next);
    if (!result) {
      result.error().statement = all->others.size() + 1;
      return result;
    }
    left -= std::min(left, result->written_bytes);
    all->others.push_back(std::move(*result));
  }
  return all;
}

}  // namespace quorate
