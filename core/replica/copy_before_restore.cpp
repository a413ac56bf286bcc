#include "core/replica/copy_before_restore.hpp"

#include <utility>

#include "core/wire/batch_codec.hpp"

namespace quorate {

void CopyBeforeRestore::request(ReplacedDataWish wish, Done done) {
  std::optional<Request> other(Request{.wish = std::move(wish), .done = std::move(done)});
  const MutexLock lock(mutex_);
  request_.swap(other);
}

std::optional<CopyBeforeRestore::Request> CopyBeforeRestore::take_if(
    const std::function<bool(const ReplacedDataWish&)>& is_due) {
  const MutexLock lock(mutex_);
  if (!request_ || !is_due(request_->wish)) return std::nullopt;
  return std::exchange(request_, std::nullopt);
}

bool CopyBeforeRestore::delays(const Entry& entry, const std::function<void()>& resume) {
  if (entry.kind == EntryKind::batch) last_batch_ = entry.index;
  if (is_copying_ || entry.kind != EntryKind::restore) return is_copying_;
  std::optional<Request> due = take_if([&entry](const ReplacedDataWish& wish) {
    const Result<RestoreRecord> record = decode_restore(*entry.payload);
    return record && record->end && record->end->token == wish.token;
  });
  if (!due) return false;
  if (last_batch_ <= due->wish.saved_index) {
    due->done(false);
    return false;
  }
  if (const Result<void> written = progress_.deferred.write(); !written) {
    due->done(fail(written));
    return false;
  }
  is_copying_ = true;
  node_.readers().post([this, resume, request = std::move(*due)]() mutable {
    const Result<Position> copied = files_.backup(request.wish.target);
    request.done(copied ? Result<bool>(true) : fail(copied));
    node_.post([this, resume] {
      is_copying_ = false;
      resume();
    });
  });
  return true;
}

void CopyBeforeRestore::expire(std::int64_t now_us) {
  std::optional<Request> late =
      take_if([now_us](const ReplacedDataWish& wish) { return to_us(wish.deadline) <= now_us; });
  if (late) late->done(fail(ErrorCode::deadline_exceeded, "The restore did not reach this node."));
}

}  // namespace quorate
