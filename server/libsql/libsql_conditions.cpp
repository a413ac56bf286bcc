#include "server/libsql/libsql_conditions.hpp"

#include <algorithm>

namespace quorate {

bool holds(const LibsqlCondition& condition,
           const std::vector<std::optional<Result<LibsqlAnswer>>>& answers, bool is_autocommit) {
  const auto part_holds = [&](const LibsqlCondition& part) {
    return holds(part, answers, is_autocommit);
  };
  const bool was_run = condition.step < answers.size() && answers[condition.step].has_value();
  const bool is_ok = was_run && answers[condition.step]->has_value();
  using Kind = LibsqlCondition::Kind;
  switch (condition.kind) {
    case Kind::ok: return is_ok;
    case Kind::error: return !is_ok;
    case Kind::negation: return !part_holds(condition.parts.front());
    case Kind::all: return std::ranges::all_of(condition.parts, part_holds);
    case Kind::any: return std::ranges::any_of(condition.parts, part_holds);
    case Kind::autocommit: return is_autocommit;
  }
  return false;
}

}  // namespace quorate
