// How long clients' statements take, for metrics and the log of slow ones.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sql_lexer.hpp"

namespace quorate {

// Returns the statement without its values, so that those that differ only in them are the same:
// "SELECT a FROM t WHERE b IN (?)". At most 300 bytes.
std::string form_of(std::string_view sql, SqlDialect dialect);

class StatementTimes {
 public:
  struct Entry {
    std::string form;
    std::atomic<std::uint64_t> runs = 0;
    std::atomic<std::uint64_t> total_us = 0;
  };

  // Returns the entry of all statements of this form. There are at most 1,000; all others share
  // one.
  Entry& entry_of(std::string_view sql, SqlDialect dialect);
  void record(Entry& entry, std::chrono::microseconds took);

  // Returns those that have taken the most time together.
  std::vector<const Entry*> longest(std::size_t most) const;

  // Is told of each run that takes longer than this. 0: none. To be set before the first one.
  using OnSlow = std::function<void(const Entry& entry, std::chrono::microseconds took)>;
  void report_slow(OnSlow on_slow) { on_slow_ = std::move(on_slow); }
  void set_slow(std::chrono::milliseconds time) { slow_us_ = time.count() * 1'000; }

 private:
  mutable std::mutex mutex_;
  // Guarded by mutex_. Entries stay where they are.
  std::deque<Entry> entries_;
  std::map<std::string, Entry*, std::less<>> by_form_;
  std::atomic<std::int64_t> slow_us_ = 0;
  OnSlow on_slow_;
};

}  // namespace quorate
