#include "core/node/log_room.hpp"

#include <algorithm>
#include <span>

namespace quorate {
namespace {

// So few entries are accepted even if those before them may not find room to be applied. They may
// begin a term, or delete rows.
constexpr std::size_t kFewBytes = 64UL * 1024;

}  // namespace

void LogRoom::begin_write(Index last_index, std::size_t unapplied_bytes) {
  last_index_ = last_index;
  unapplied_bytes_ = unapplied_bytes;
  taken_bytes_ = 0;
}

Result<void> LogRoom::fit(AppendRequest& request) {
  // A new leader has other entries, and has to find out where this log ends.
  if (refusal_ && request.term != refusal_->term) refusal_.reset();
  const std::size_t bytes = bytes_of(request.entries);
  const bool is_beyond =
      refusal_ && request.previous.index > std::max(last_index_, refusal_->before.index);
  if (bytes == 0 && !is_beyond) return {};
  const bool is_bulk = bytes > kFewBytes || (is_beyond && refusal_->is_bulk);
  const Result<bool> fits = allocate(std::max(bytes, is_beyond ? refusal_->bytes : 0), is_bulk);
  if (!fits) return fail(fits);
  if (*fits) {
    taken_bytes_ += bytes;
    refusal_.reset();
    return {};
  }
  if (!is_beyond) return take_what_fits(request, is_bulk);
  request.previous = refusal_->before;
  request.entries.clear();
  return {};
}

// Logging is faster than applying, and would take the room that applying needs.
Result<bool> LogRoom::allocate(std::size_t bytes, bool is_bulk) {
  const Result<void> done = log_.allocate(taken_bytes_ + bytes, is_bulk ? unapplied_bytes_ : 0);
  if (!done && done.error().code != ErrorCode::disk_full) return fail(done);
  return done.has_value();
}

// The entries before one that is too large may be committed. Without them, this node could not
// become the leader that drops it.
Result<void> LogRoom::take_what_fits(AppendRequest& request, bool is_bulk) {
  std::vector<Entry>& entries = request.entries;
  std::size_t fitting = 0;
  for (std::size_t too_many = entries.size(); fitting + 1 < too_many;) {
    const std::size_t count = (fitting + too_many) / 2;
    const Result<bool> fits = allocate(bytes_of(std::span(entries).first(count)), is_bulk);
    if (!fits) return fail(fits);
    (*fits ? fitting : too_many) = count;
  }
  refusal_ = {.term = request.term,
              .before = fitting == 0 ? request.previous : entries[fitting - 1].position(),
              .bytes = entries[fitting].bytes(),
              .is_bulk = is_bulk};
  entries.resize(fitting);
  taken_bytes_ += bytes_of(entries);
  return {};
}

}  // namespace quorate
