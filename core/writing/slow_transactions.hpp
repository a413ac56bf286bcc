// Remembers which transactions were slow recently, by SQL text and size. Similar ones queue behind
// the others from the start, instead of being started with them in vain.
#pragma once

#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <functional>
#include <string_view>

#include "core/wire/command_codec.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Thread-safe; never blocks. Transactions that share a slot share its data.
class SlowTransactions {
 public:
  // Returns Submission::next_run_limit_us for a transaction like this one. `bytes` is its
  // size_of().
  std::int64_t next_run_limit_us(const Transaction& transaction, std::size_t bytes,
                                 std::int64_t now_us) const {
    // The common case.
    if (now_us >= known_until_us_) return 0;
    const Slot& slot = slots_[place_of(transaction, bytes)];
    return now_us < slot.until_us ? slot.next_run_limit_us.load() : 0;
  }

  void remember(const Transaction& transaction, std::size_t bytes, std::int64_t next_run_limit_us,
                std::int64_t now_us) {
    Slot& slot = slots_[place_of(transaction, bytes)];
    slot.next_run_limit_us = next_run_limit_us;
    known_until_us_ = slot.until_us = now_us + kKeepUs;
  }

 private:
  static constexpr std::int64_t kKeepUs = 10'000'000;

  struct Slot {
    std::atomic<std::int64_t> next_run_limit_us = 0;
    std::atomic<std::int64_t> until_us = 0;
  };

  // The size matters because the same SQL text often inserts one row or thousands.
  static std::size_t place_of(const Transaction& transaction, std::size_t bytes) {
    auto hash = static_cast<std::size_t>(std::bit_width(bytes));
    for (const Statement& statement : transaction.statements) {
      const std::string_view text =
          statement.command ? command_name(*statement.command) : std::string_view(statement.sql);
      hash = 31 * hash + std::hash<std::string_view>{}(text);
    }
    return hash % kSlots;
  }

  static constexpr std::size_t kSlots = 1024;
  std::array<Slot, kSlots> slots_;
  std::atomic<std::int64_t> known_until_us_ = 0;
};

}  // namespace quorate
