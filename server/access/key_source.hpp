// Keeps the keys of an identity provider up to date, on a thread of its own: from a file when that
// changes, and from a URL at least once a minute. If they cannot be read, the previous ones stay.
// Thread-safe; only open() and the destructor block.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "server/access/key_set.hpp"

namespace quorate {

class KeySource {
 public:
  // For a read that was asked for: the longest pause before it, and its own time limit.
  static constexpr std::chrono::seconds kLongestPause{5};
  static constexpr std::chrono::seconds kFetchTime{5};

  // Error: malformed_request, if `place` is a file that cannot be used. Keys at a URL come later.
  static Result<std::unique_ptr<KeySource>> open(std::string place);
  // Reads the keys once, and blocks. Error: malformed_request, also if no key is usable.
  static Result<void> check(std::string place);

  // Null until there are any. The pointer changes only when the keys do.
  std::shared_ptr<const KeySet> keys() const;

  // Asks for a read that begins after this call, and returns its number. All who ask meanwhile
  // share it, so that tokens with made-up keys cause no flood of requests to the provider.
  std::uint64_t ask_for_read();
  // Whether that read has ended, with or without success.
  bool has_read(std::uint64_t number) const { return ended_ >= number; }

 private:
  explicit KeySource(std::string place);
  Result<std::string> fetch_text();
  Result<void> load();
  void run(const std::stop_token& stop);

  const std::string place_;
  const bool is_url_;
  // For messages.
  const std::string shown_place_;
  mutable std::mutex mutex_;
  std::condition_variable_any wake_;
  // Guarded by mutex_.
  std::shared_ptr<const KeySet> keys_;
  // Guarded by mutex_. The numbers of the last read that has begun, and of the last that is wanted.
  std::uint64_t begun_ = 0;
  std::uint64_t wanted_ = 0;
  std::atomic<std::uint64_t> ended_ = 0;
  std::atomic<bool> is_stopping_ = false;
  // For the loader only: what keys_ was made of, and which state of the file was read last.
  std::string text_;
  std::array<std::int64_t, 3> file_state_{};
  std::jthread loader_;
};

}  // namespace quorate
