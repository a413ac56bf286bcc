#include "server/backup/format/content_chain.hpp"

#include <utility>

#include "core/wire/batch_codec.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

void ContentChain::begin_at(Index index, const Digest& digest) {
  digest_ = digest == kUnknownDigest ? std::nullopt : std::optional(digest);
  changed_ = last_ = index;
  has_first_part_ = false;
  forget_changes();
}

bool ContentChain::arrive_at(Index index, const Digest& digest) {
  if (index < changed_ || index > last_) return true;
  const std::optional<Digest> reached = std::exchange(digest_, digest);
  return !reached || *reached == digest;
}

Result<void> ContentChain::take(const Entry& entry) {
  last_ = entry.index;
  if (entry.database != kMainDatabase) return {};
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    if (record->end) {
      if (!record->end->is_switch && digest_) digest_ = chain(*digest_, record->end->digest);
      changed_ = entry.index;
      was_replaced_ = true;
    }
  }
  if (entry.kind != EntryKind::batch) return {};
  const auto batch = decode_batch(*entry.payload);
  if (!batch) return fail(batch);
  if (batch->is_last) changed_ = entry.index;
  if (batch->part == 0) forget_changes();
  has_first_part_ |= batch->part == 0;
  // A file that ends with an entry of another database may end within a batch of this one.
  if (!has_first_part_ && batch->is_last) digest_.reset();
  cut_change_ += batch->changes;
  if (!batch->is_cut && !cut_change_.empty()) {
    changes_.add_blob(std::exchange(cut_change_, {}));
    has_changes_ = true;
  }
  if (batch->is_last && has_changes_ && digest_) digest_ = chain(*digest_, changes_.finish());
  return {};
}

void ContentChain::forget_changes() {
  changes_.reset();
  cut_change_.clear();
  has_changes_ = false;
}

}  // namespace quorate
