#include "server/diff/commit_reader.hpp"

#include <algorithm>
#include <map>

#include "engines/sqlite/schema/table_list.hpp"
#include "server/diff/batch_summaries.hpp"

namespace quorate {
namespace {

diff::CommitEffects chosen_effects(pages::BatchSummary summary, const diff::RowChoice& choice) {
  // A summary has only names. A virtual table writes to several tables at once, which tells them
  // from an ordinary one such as user_data.
  std::map<std::string, int> shadows;
  for (auto& [name, rows] : summary.tables) {
    if (const auto owner = possible_owner_of(name)) ++shadows[*owner];
    if (choice.is_only_deleted) rows = {.deleted = rows.deleted};
  }
  std::erase_if(summary.tables, [&](const auto& table) {
    const auto owner = possible_owner_of(table.first);
    const bool is_chosen =
        choice.includes(table.first) || (owner && choice.includes(*owner) && shadows[*owner] > 1);
    return !is_chosen || diff::total_of(table.second) == 0;
  });
  const auto is_mentioned = [&summary](const std::string& word) {
    return mentions_table(summary.definitions, word);
  };
  if ((!choice.tables.empty() && std::ranges::none_of(choice.tables, is_mentioned)) ||
      (choice.is_only_deleted && !is_mentioned("DROP")))
    summary.definitions.clear();
  if (summary.tables.empty() && summary.definitions.empty()) return {};
  return {.databases = {{.summary = std::move(summary)}}};
}

}  // namespace

std::optional<LoggedCommit> CommitReader::take_restore(const Entry& entry) {
  const Result<RestoreRecord> record = decode_restore(*entry.payload);
  throw_if_failed(record);
  if (!record->end) return std::nullopt;
  skip();
  return LoggedCommit{.index = entry.index,
                      .time_us = clock_of_restore(*entry.payload).value_or(0),
                      .bytes = record->end->total_bytes,
                      .is_restore = true};
}

void CommitReader::read_part(const BatchRecord& part) {
  if (part.has_rows) {
    batch_.rows += part.changes;
    if (part.is_last) batch_.summary = summary_of_rows(batch_.rows);
  } else if (!part.changes.empty()) {
    pages::PageChangesReader pages(part.changes);
    batch_.needs_replay =
        job_.database.is_volume || pages.head().sqlite_version == pages::kApplicationsSqlite;
    if (pages.head().is_last) batch_.summary = pages.summary();
    while (pages.next()) batch_.pages.push_back(pages.page());
  }
}

// Returns nullopt if the effects are not known, or not yet.
std::optional<diff::CommitEffects> CommitReader::replay(const Entry& entry,
                                                        const BatchRecord& part) {
  try {
    if (!replay_ && batch_.needs_replay && part.part == 0 && entry.index >= next_attempt_)
      replay_.emplace(job_, entry.index - 1);
    if (replay_ && part.is_last) return replay_->commit(entry, batch_.pages);
    if (replay_) replay_->add(entry);
  } catch (const ThrownError& thrown) {
    // After a gap or a repair, only a later snapshot fits the log.
    if (!is_lost(thrown.error) && thrown.error.code != ErrorCode::quarantined) throw;
    job_.write_note(thrown.error.message);
    next_attempt_ = UINT64_MAX;
    for (const BackupManifest& start : starting_points(job_.files)) {
      if (start.index >= entry.index) next_attempt_ = std::min(next_attempt_, start.index + 1);
    }
    skip();
  }
  return std::nullopt;
}

std::optional<LoggedCommit> CommitReader::take(const Entry& entry) {
  if (entry.kind == EntryKind::restore) return take_restore(entry);
  if (entry.kind != EntryKind::batch) return std::nullopt;
  const Result<BatchRecord> part = decode_batch(*entry.payload);
  throw_if_failed(part);
  if (part->part == 0) batch_ = {};
  batch_.bytes += entry.payload->size();
  read_part(*part);
  std::optional<diff::CommitEffects> replayed = replay(entry, *part);
  if (!part->is_last || (batch_.pages.empty() && batch_.rows.empty())) return std::nullopt;

  const diff::RowChoice& choice = job_.wanted.rows;
  LoggedCommit commit{.index = entry.index,
                      .time_us = part->clock_us,
                      .writers = {batch_.summary.writers.begin(), batch_.summary.writers.end()},
                      .bytes = batch_.bytes};
  if (replayed) {
    commit.effects = std::move(*replayed);
  } else if (batch_.needs_replay) {
    commit.effects.databases.push_back({.is_unknown = true});
  } else {
    commit.effects = chosen_effects(batch_.summary, choice);
  }
  if (!commit.effects.owner_host.empty())
    commit.writers.push_back("owner on " + commit.effects.owner_host);
  // A volume also commits to change its owner, and to free blocks.
  const bool lists_all =
      !job_.database.is_volume && choice.tables.empty() && !choice.is_only_deleted;
  commit.is_chosen =
      lists_all || !commit.effects.databases.empty() || !commit.effects.files.empty();
  return commit;
}

}  // namespace quorate
