// Tells how the backup of this process is doing: in the log, and in backup_report(), which status,
// metrics and the console show.
//
// Threads: the keeper's, except where a comment says otherwise.
#pragma once

#include <atomic>
#include <chrono>
#include <optional>
#include <string>

#include "core/data/answers.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

class BackupHealth {
 public:
  // `every` is how often the backup should be brought up to date.
  explicit BackupHealth(std::chrono::milliseconds every);
  ~BackupHealth() { withdraw(); }
  BackupHealth(const BackupHealth&) = delete;
  BackupHealth& operator=(const BackupHealth&) = delete;

  // This process keeps the backup from now on, or no longer does. Both can be repeated.
  void begin();
  void withdraw();

  // The outcome of an attempt to bring the backup up to date.
  void note_success();
  void note_failure(const Error& error);
  // Shown with the next of the other calls.
  void note_timeline(const std::string& name) { report_.timeline = name; }
  // All databases restore up to this index, which has all that was written before this time. The
  // exceptions are `count` databases, some of which have these names. Index 0: none restores.
  void note_reach(Index index, std::int64_t time_ms, std::vector<std::string> names,
                  std::size_t count);
  // What was restorable is gone.
  void note_nothing();
  // Whether the last attempt has failed, and the last check.
  bool has_failed() const { return !report_.failure.empty(); }
  bool has_failed_check() const { return !report_.check_failure.empty(); }

  void note_check(const BackupCheck& passed);
  void note_failed_check(const Error& error);
  std::int64_t checked_ms() const { return report_.checked_ms; }

  // Any thread.
  static bool is_failing();
  std::atomic<std::uint64_t> failures = 0;

 private:
  void publish() const;

  const std::chrono::milliseconds patience_;
  BackupReport report_;
  // What the log says about the attempts that have failed since the last success.
  struct Logged {
    std::string message;
    // Another message is not logged before that. The pause doubles each time, because a message may
    // name another file at each attempt.
    std::chrono::steady_clock::time_point quiet_until;
    std::chrono::seconds pause{0};
  };
  std::optional<Logged> logged_;
};

}  // namespace quorate
