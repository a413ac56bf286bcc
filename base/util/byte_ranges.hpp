// A set of bytes of a file, such as those that a transaction has written.
//
// Threads: one at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>

namespace quorate {

// `end` is not included.
struct ByteRange {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;

  bool empty() const { return end <= begin; }
  std::uint64_t size() const { return empty() ? 0 : end - begin; }
  ByteRange within(ByteRange other) const {
    return {.begin = std::max(begin, other.begin), .end = std::min(end, other.end)};
  }
  bool operator==(const ByteRange&) const = default;
};

class ByteRanges {
 public:
  void add(ByteRange range) {
    if (range.empty()) return;
    auto next = ends_.upper_bound(range.begin);
    for (; next != ends_.end() && next->first <= range.end; next = ends_.erase(next))
      range.end = std::max(range.end, next->second);
    if (next == ends_.begin() || std::prev(next)->second < range.begin) {
      ends_.emplace_hint(next, range.begin, range.end);
    } else {
      std::prev(next)->second = std::max(std::prev(next)->second, range.end);
    }
  }

  void remove(ByteRange range) {
    if (!has_any(range)) return;
    add(range);
    const auto around = std::prev(ends_.upper_bound(range.begin));
    if (around->second > range.end) ends_.emplace(range.end, around->second);
    around->second = range.begin;
    if (around->first == range.begin) ends_.erase(around);
  }

  bool has_all(ByteRange range) const { return last_end_up_to(range.begin) >= range.end; }
  bool has_any(ByteRange range) const {
    return !range.empty() && last_end_up_to(range.end - 1) > range.begin;
  }

 private:
  // Of the last range that begins at this byte or before it.
  std::uint64_t last_end_up_to(std::uint64_t byte) const {
    const auto next = ends_.upper_bound(byte);
    return next == ends_.begin() ? 0 : std::prev(next)->second;
  }

  // By their beginnings. No two ranges touch.
  std::map<std::uint64_t, std::uint64_t> ends_;
};

}  // namespace quorate
