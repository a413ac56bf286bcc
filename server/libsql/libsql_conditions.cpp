#include "server/libsql/libsql_conditions.hpp"

#include <algorithm>

namespace quorate {
namespace {

bool is_about_a_step(const LibsqlCondition& condition) {
  return condition.kind == LibsqlCondition::Kind::ok ||
         condition.kind == LibsqlCondition::Kind::error;
}

}  // namespace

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

bool refers_to(const LibsqlCondition& condition, std::size_t step) {
  if (is_about_a_step(condition)) return condition.step == step;
  return std::ranges::any_of(condition.parts,
                             [step](const LibsqlCondition& part) { return refers_to(part, step); });
}

void count_from_next_step(LibsqlCondition& condition,
                          const std::vector<std::optional<Result<LibsqlAnswer>>>& answers) {
  using Kind = LibsqlCondition::Kind;
  for (LibsqlCondition& part : condition.parts) count_from_next_step(part, answers);
  if (!is_about_a_step(condition)) return;
  if (condition.step >= answers.size()) {
    condition.step -= answers.size();
    return;
  }
  // Without parts, `all` is true and `any` is false.
  condition = {.kind = holds(condition, answers, false) ? Kind::all : Kind::any};
}

}  // namespace quorate
