#include "core/storage/space_ledger.hpp"

#include <atomic>
#include <map>
#include <mutex>
#include <utility>

namespace quorate {
namespace {

std::atomic<std::uint64_t> reserved_in_process = 0;

}  // namespace

struct ReservedAmounts {
  void add(DatabaseId database, std::uint64_t bytes) {
    by_database[database] += bytes;
    total += bytes;
  }
  void remove(DatabaseId database, std::uint64_t bytes) {
    by_database[database] -= bytes;
    if (by_database[database] == 0) by_database.erase(database);
    total -= bytes;
  }
  std::uint64_t without(DatabaseId database) const {
    const auto own = by_database.find(database);
    return own == by_database.end() ? total : total - own->second;
  }

  std::map<DatabaseId, std::uint64_t> by_database;
  std::uint64_t total = 0;
};

struct SpaceLedger::Book {
  void forget_old() {
    const std::int64_t now = Clock::now().time_since_epoch() / linger;
    if (now == period) return;
    ended_before = std::exchange(ended, {});
    if (now != std::exchange(period, now) + 1) ended_before = {};
  }

  const Clock::duration linger;
  // Guards the members below.
  std::mutex mutex = {};
  ReservedAmounts held = {};
  // In the present period of `linger`, and in the one before it.
  ReservedAmounts ended = {};
  ReservedAmounts ended_before = {};
  std::int64_t period = 0;
};

SpaceLedger::SpaceLedger(Clock::duration linger) : book_(new Book{.linger = linger}) {}

SpaceReservation SpaceLedger::reserve(DatabaseId database, std::uint64_t bytes,
                                      const std::function<bool(std::uint64_t)>& fits) {
  {
    const std::lock_guard lock(book_->mutex);
    book_->forget_old();
    if (!fits(book_->held.without(database) + book_->ended.without(database) +
              book_->ended_before.without(database)))
      return nullptr;
    book_->held.add(database, bytes);
  }
  reserved_in_process += bytes;
  return {book_.get(), [book = book_, database, bytes](void*) {
            reserved_in_process -= bytes;
            const std::lock_guard lock(book->mutex);
            book->forget_old();
            book->held.remove(database, bytes);
            book->ended.add(database, bytes);
          }};
}

std::uint64_t SpaceLedger::process_bytes() {
  return reserved_in_process;
}

}  // namespace quorate
