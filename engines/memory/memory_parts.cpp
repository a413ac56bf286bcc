#include "engines/memory/memory_parts.hpp"

#include <algorithm>

#include "engines/memory/memory_changes.hpp"

namespace quorate {
namespace {

PartIndexes indexes_of(const MemoryContent& content) {
  const std::uint64_t applied = content.meta->applied.index;
  return content.torn.value_or(PartIndexes{applied, applied, applied});
}

void set_indexes(MemoryContent& content, PartIndexes indexes) {
  content.torn = indexes;
  if (missing_in(content).empty()) content.torn.reset();
}

}  // namespace

void keep(MemoryContent& content, const std::vector<KeyedOutcome>& outcomes) {
  const std::int64_t now_us = content.meta->elapsed_us;
  std::vector<std::string> over;
  content.outcomes.for_each([&](const std::string& key, const MemoryOutcome& outcome) {
    if (outcome.expires_us <= now_us) over.push_back(key);
    return true;
  });
  for (const std::string& key : over) content.outcomes.erase(key);
  for (const KeyedOutcome& outcome : outcomes) {
    content.outcomes.set(outcome.key,
                         {.expires_us = now_us + outcome.keep_us, .bytes = outcome.bytes});
  }
}

Result<void> change_state(MemoryContent& content, const MetaChange& change,
                          std::int64_t most_step_us) {
  if (auto moved = advance_meta(*content.meta, change, most_step_us); !moved) return moved;
  if (!change.outcomes.empty()) keep(content, change.outcomes);
  return {};
}

MemoryContent tear(const MemoryContent& copy, const MemoryContent& state,
                   const MemoryContent& checksums) {
  if (!copy.meta || !state.meta || !checksums.meta) return copy;
  MemoryContent content = state;
  content.tables = copy.tables;
  content.meta->applied = copy.meta->applied;
  content.meta->digest = checksums.meta->digest;
  set_indexes(content, {.copy = indexes_of(copy).copy,
                        .state = indexes_of(state).state,
                        .checksums = indexes_of(checksums).checksums});
  return content;
}

EntryRange missing_in(const MemoryContent& content) {
  if (!content.torn) return {};
  const auto [copy, state, checksums] = *content.torn;
  return {.after = std::min({copy, state, checksums}), .last = std::max({copy, state, checksums})};
}

Result<MemoryContent> mend(const MemoryContent& before, Position position,
                           const std::vector<std::string>& changes, const MetaChange& change,
                           std::int64_t most_step_us) {
  const auto [copy, state, checksums] = indexes_of(before);
  const std::uint64_t index = position.index;
  ChangedContent changed(before);
  bool corrupts = false;
  for (const std::string& part : changes) {
    if (index > checksums) {
      if (auto fits = check_made_for(before, part); !fits) return fail(fits);
      changed.note(part);
    }
    if (index <= copy) continue;
    if (auto applied = apply_changes(before, changed.content, part, corrupts); !applied)
      return fail(applied);
  }
  MemoryContent content = changed.finish();
  if (index > copy) content.meta->applied = position;
  if (index > state) {
    if (auto stored = change_state(content, change, most_step_us); !stored) return fail(stored);
  }
  set_indexes(content, {.copy = std::max(copy, index),
                        .state = std::max(state, index),
                        .checksums = std::max(checksums, index)});
  return content;
}

}  // namespace quorate
