#include "server/http/overdue_results.hpp"

#include <chrono>

#include "base/util/waiting.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kInterval{500};
// The core usually keeps the deadline itself, and then knows the reason.
constexpr std::chrono::seconds kGrace{1};

}  // namespace

OverdueResults::OverdueResults() : thread_([this](const std::stop_token& stop) { watch(stop); }) {}

void OverdueResults::add(Entry& entry) {
  const std::lock_guard lock(mutex_);
  entry.is_listed_ = true;
  entry.next_ = first_;
  if (first_ != nullptr) first_->previous_ = &entry;
  first_ = &entry;
}

void OverdueResults::remove(Entry& entry) {
  const std::lock_guard lock(mutex_);
  unlink(entry);
}

void OverdueResults::unlink(Entry& entry) {
  if (!std::exchange(entry.is_listed_, false)) return;
  if (entry.next_ != nullptr) entry.next_->previous_ = entry.previous_;
  (entry.previous_ != nullptr ? entry.previous_->next_ : first_) = entry.next_;
}

void OverdueResults::watch(const std::stop_token& stop) {
  while (sleep_unless_stopped(stop, kInterval)) {
    const std::lock_guard lock(mutex_);
    const Deadline now = std::chrono::steady_clock::now();
    for (Entry* entry = first_; entry != nullptr;) {
      Entry* const next = entry->next_;
      if (now - kGrace > entry->deadline_) {
        unlink(*entry);
        entry->give_up();
      }
      entry = next;
    }
  }
}

OverdueResults& overdue_results() {
  static OverdueResults results;
  return results;
}

Error no_response(bool may_have_changed) {
  Error error{.code = ErrorCode::deadline_exceeded,
              .message =
                  "The database did not respond in time. Its disk may hang, or one step of the "
                  "statement takes very long."};
  if (!may_have_changed) return error;
  error.message += " The change may have been applied.";
  error.outcome = Outcome::unknown;
  return error;
}

}  // namespace quorate
