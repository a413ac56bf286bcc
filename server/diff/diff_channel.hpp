// Carries the lines of a log or a diff from its worker to its connection. Thread-safe.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

class DiffChannel {
 public:
  struct Stage {
    // A literal.
    const char* step = "reading";
    std::uint64_t done = 0;
    // 0 if it is unknown.
    std::uint64_t total = 0;
  };

  // Blocks while the client is behind, which its connection allows for a limited time.
  void write(std::string_view line);
  void show(Stage stage);
  void finish(Result<void> outcome);

  // Moves the waiting lines. Returns the outcome if they were the last.
  std::optional<Result<void>> take(std::string& out);
  Stage stage() const;

  void cancel();
  bool is_cancelled() const { return is_cancelled_; }

 private:
  std::atomic<bool> is_cancelled_ = false;
  // Guards the rest.
  mutable std::mutex mutex_;
  std::condition_variable has_room_;
  std::string lines_;
  Stage stage_;
  std::optional<Result<void>> outcome_;
};

}  // namespace quorate
