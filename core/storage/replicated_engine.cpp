#include "core/storage/replicated_engine.hpp"

namespace quorate {

Result<void> ReplicatedEngine::commit(const std::vector<KeyedOutcome>& outcomes) {
  constexpr std::size_t kPartBytes = 1024UL * 1024;
  Result<void> done;
  for (bool is_last = false; done && !is_last;) {
    const Result<ChangesPart> part = changes(kPartBytes);
    done = part ? apply(part->bytes) : fail(part);
    is_last = part && part->is_last;
  }
  const Position next{.index = get_version().index + 1, .term = get_version().term};
  if (done) done = commit_at(next, {.outcomes = outcomes});
  if (done) return {};
  drop_draft();
  release();
  return done;
}

}  // namespace quorate
