#include "server/backup/writing/unfinished_writes.hpp"

#include <algorithm>

#include "core/catalog/catalog.hpp"
#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kAbandonedWriteMs = 3'600'000;

}  // namespace

void UnfinishedWrites::resume_at(Index end) {
  if (end <= end_) return;
  batches_.clear();
  files_.clear();
  end_ = end;
}

Result<void> UnfinishedWrites::take(std::span<const Entry> entries, std::int64_t now_ms) {
  for (const Entry& entry : entries) {
    if (entry.index <= end_) continue;
    if (auto taken = take(entry, now_ms); !taken) return taken;
    end_ = entry.index;
  }
  return {};
}

Result<void> UnfinishedWrites::take(const Entry& entry, std::int64_t now_ms) {
  if (std::exchange(term_, entry.term) != entry.term) batches_.clear();
  if (entry.kind == EntryKind::batch) {
    const auto batch = decode_batch(*entry.payload);
    if (!batch) return fail(batch);
    take_part(batches_, entry, batch->part == 0, batch->is_last, now_ms);
    if (!batch->is_last || !pages::are_page_changes(batch->changes)) return {};
    const Result<pages::BatchSummary> summary = pages::summary_in(batch->changes);
    if (!summary || summary->follows_repair) losses_[entry.database] = entry.index;
    return {};
  }
  if (entry.kind == EntryKind::catalog) {
    const auto change = decode_catalog_change(*entry.payload);
    if (!change) return fail(change);
    if (change->kind != CatalogChange::Kind::drop) return {};
    replacements_.erase(entry.database);
    files_.erase(entry.database);
  }
  batches_.erase(entry.database);
  if (entry.kind != EntryKind::restore) return {};
  const auto record = decode_restore(*entry.payload);
  if (!record) return fail(record);
  if (record->end) replacements_[entry.database] = entry.index;
  if (!record->end && record->bytes.empty())
    files_.erase(entry.database);
  else
    take_part(files_, entry, !record->end && record->offset == 0, record->end.has_value(), now_ms);
  return {};
}

void UnfinishedWrites::take_part(Writes& writes, const Entry& entry, bool is_first, bool is_last,
                                 std::int64_t now_ms) {
  if (is_last) {
    if (writes.erase(entry.database) == 0 && !is_first) losses_[entry.database] = entry.index;
    return;
  }
  if (is_first) writes[entry.database].after = entry.index - 1;
  if (const auto write = writes.find(entry.database); write != writes.end())
    write->second.moved_ms = now_ms;
}

void UnfinishedWrites::forget_abandoned(std::int64_t now_ms) {
  for (Writes* writes : {&batches_, &files_}) {
    std::erase_if(*writes, [now_ms](const auto& each) {
      return now_ms - each.second.moved_ms > kAbandonedWriteMs;
    });
  }
}

Index UnfinishedWrites::replaced_at(DatabaseId database) const {
  const auto found = replacements_.find(database);
  return found == replacements_.end() ? 0 : found->second;
}

Index UnfinishedWrites::all_after() const {
  Index after = end_;
  for (const Writes* writes : {&batches_, &files_}) {
    for (const auto& [database, write] : *writes) after = std::min(after, write.after);
  }
  return after;
}

Index UnfinishedWrites::all_after(DatabaseId database) const {
  Index after = end_;
  for (const Writes* writes : {&batches_, &files_}) {
    if (const auto write = writes->find(database); write != writes->end())
      after = std::min(after, write->second.after);
  }
  return after;
}

}  // namespace quorate
