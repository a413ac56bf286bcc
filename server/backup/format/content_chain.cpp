#include "server/backup/format/content_chain.hpp"

#include <utility>

#include "core/wire/batch_codec.hpp"

namespace quorate {

void ContentChain::begin_at(const Digest& digest) {
  digest_ = digest;
  has_first_part_ = false;
  forget_changes();
}

bool ContentChain::arrive_at(const Digest& digest) {
  const std::optional<Digest> reached = std::exchange(digest_, digest);
  return !reached || *reached == digest;
}

Result<void> ContentChain::take(const Entry& entry) {
  if (entry.database != kMainDatabase) return {};
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    // Whether the content was accepted is known only to the nodes.
    if (record->end) {
      if (!record->end->is_switch) digest_.reset();
      was_replaced_ = true;
    }
  }
  if (entry.kind != EntryKind::batch) return {};
  const auto batch = decode_batch(*entry.payload);
  if (!batch) return fail(batch);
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
