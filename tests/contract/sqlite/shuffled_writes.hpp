// Passes our SQLite's writes to a WAL on as another version might make them: joined, split and in
// another order. Writes to the same bytes keep their order.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "engines/sqlite/format/wal_layout.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::testing {

class ShuffledWrites {
 public:
  // It returns false if the write has failed, and so do the members.
  using Sink = std::function<bool(const format::WalWrite&)>;

  ShuffledWrites(std::uint64_t seed, Sink sink) : random_(seed), sink_(std::move(sink)) {}

  bool write(const format::WalWrite& write) {
    const bool is_header = write.bytes.size() == format::kFrameHeaderBytes;
    const bool marks = is_header && format::field_at(write.bytes, format::kCommitMarkField) != 0;
    // Without a checksum, nothing could tell that an earlier page is yet to be overwritten.
    const bool stays_last = marks && format::field_at(write.bytes, format::kFrameMeaningBytes) == 0;
    if ((write.at == 0 || stays_last || held_.contains(write.at)) && !flush()) return false;
    held_[write.at] = write.bytes;
    if (is_ending_ || write.at == 0) return flush();
    is_ending_ = marks;
    return true;
  }

  // Must come before a read.
  bool flush() {
    constexpr std::size_t kMaxJoinedBytes = 60'000;
    std::vector<std::pair<std::uint64_t, std::string>> pieces;
    for (auto& [at, bytes] : std::exchange(held_, {})) {
      for (std::size_t from = 0, size = 0; from < bytes.size(); from += size) {
        size = random_() % 3 == 0 ? 1 + random_() % bytes.size() : bytes.size();
        const bool joins = !pieces.empty() && pieces.back().second.size() < kMaxJoinedBytes &&
                           pieces.back().first + pieces.back().second.size() == at + from &&
                           random_() % 3 == 0;
        if (!joins) pieces.emplace_back(at + from, "");
        pieces.back().second += bytes.substr(from, size);
      }
    }
    std::ranges::shuffle(pieces, random_);
    return std::ranges::all_of(pieces, [this](const auto& piece) {
      return sink_({.at = piece.first, .bytes = piece.second});
    });
  }

  // Drops what a rollback has left.
  void end_transaction() {
    held_.clear();
    is_ending_ = false;
  }

 private:
  std::mt19937_64 random_;
  Sink sink_;
  std::map<std::uint64_t, std::string> held_;
  // The header of the commit frame has been seen.
  bool is_ending_ = false;
};

}  // namespace quorate::testing
