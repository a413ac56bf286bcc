// Writes the lines of a log on a thread of its own, so that a stream which nobody reads holds up no
// other thread. While the stream accepts lines, each is written before add() returns, and so
// survives a crash. Otherwise lines wait, and the oldest are dropped and counted.
//
// spdlog's asynchronous logger has no such wait, and cannot spare the audit log's lines.
//
// Thread-safe. The thread may hang in a write for ever, so a writer is never destroyed.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>

#include "base/util/checked_mutex.hpp"

namespace quorate {

class LogWriter {
 public:
  // Returns the line that tells of this many dropped ones. Runs on the writer's thread.
  using DescribeLoss = std::function<std::string(std::uint64_t)>;

  static LogWriter& start(int descriptor, DescribeLoss describe_loss);

  // Blocks for at most 100 ms, and not at all while earlier lines wait. Lines that must be kept are
  // not dropped, so they wait for the reader once 16 MiB of them are queued, unless it has closed
  // the stream.
  void add(std::string line, bool must_keep) EXCLUDES(mutex_);
  // Blocks until all lines are written, but for at most 2 s, or 10 s for lines that must be kept.
  void flush() EXCLUDES(mutex_);

 private:
  struct Line {
    std::string text;
    bool must_keep = false;
    // Lines are counted from 1.
    std::uint64_t number = 0;
  };

  LogWriter(int descriptor, DescribeLoss describe_loss)
      : descriptor_(descriptor), describe_loss_(std::move(describe_loss)) {}

  [[noreturn]] void run();
  Line take_next() EXCLUDES(mutex_);
  void write_fully(std::string_view text) EXCLUDES(mutex_);
  void make_room() REQUIRES(mutex_);
  bool has_room(std::chrono::milliseconds wait) const;

  const int descriptor_;
  const DescribeLoss describe_loss_;
  Mutex mutex_;
  ConditionVariable has_work_;
  ConditionVariable has_progressed_;
  // In the order of writing: older lines that had to be kept, the count, and the latest lines.
  std::deque<Line> spared_ GUARDED_BY(mutex_);
  std::uint64_t dropped_ GUARDED_BY(mutex_) = 0;
  std::deque<Line> latest_ GUARDED_BY(mutex_);
  std::size_t spared_bytes_ GUARDED_BY(mutex_) = 0;
  std::size_t latest_bytes_ GUARDED_BY(mutex_) = 0;
  // Numbers of lines.
  std::uint64_t last_added_ GUARDED_BY(mutex_) = 0;
  std::uint64_t last_to_keep_ GUARDED_BY(mutex_) = 0;
  std::uint64_t last_written_ GUARDED_BY(mutex_) = 0;
  // A line could not be written at once, and the thread has not caught up since.
  bool is_behind_ GUARDED_BY(mutex_) = false;
  // The last write has failed.
  bool is_broken_ GUARDED_BY(mutex_) = false;
};

}  // namespace quorate
