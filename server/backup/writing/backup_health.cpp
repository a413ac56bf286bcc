#include "server/backup/writing/backup_health.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/util/backoff.hpp"
#include "base/util/unix_time.hpp"
#include "core/storage/backed_up.hpp"

namespace quorate {
namespace {

constexpr Backoff<std::chrono::seconds> kQuietBackoff{.first = std::chrono::seconds(1),
                                                      .longest = std::chrono::seconds(3'600)};
// A backup is late once it lacks so many rounds, and at least so much time.
constexpr int kRoundsUntilLate = 10;
constexpr std::chrono::milliseconds kTimeUntilLate{5'000};

}  // namespace

BackupHealth::BackupHealth(std::chrono::milliseconds every)
    : patience_(std::max(kRoundsUntilLate * every, kTimeUntilLate)) {}

void BackupHealth::begin() {
  if (report_.due_ms != 0) return;
  report_.due_ms = unix_ms() + patience_.count();
  publish();
}

void BackupHealth::withdraw() {
  report_ = {};
  logged_.reset();
  backup_report().store(nullptr);
}

void BackupHealth::note_success() {
  if (logged_) spdlog::info("the backup is up to date again");
  logged_.reset();
  report_.failure.clear();
  publish();
}

void BackupHealth::note_failure(const Error& error) {
  report_.failure = error.message;
  publish();
  ++failures;
  Logged& logged = logged_ ? *logged_ : logged_.emplace(Logged{});
  const auto now = std::chrono::steady_clock::now();
  const bool is_news = error.message != logged.message && now >= logged.quiet_until &&
                       error.code != ErrorCode::shutting_down;
  spdlog::log(is_news ? spdlog::level::err : spdlog::level::debug,
              "the backup is not up to date: {}", error.message);
  if (!is_news) return;
  const std::chrono::seconds pause = kQuietBackoff.after(logged.pause);
  logged = {.message = error.message, .quiet_until = now + pause, .pause = pause};
}

void BackupHealth::note_reach(Index index, std::int64_t time_ms, std::vector<std::string> names,
                              std::size_t count) {
  report_.log_index = index;
  report_.unrestorable = std::move(names);
  report_.unrestorable_count = count;
  if (index != 0 && count == 0) {
    report_.index = index;
    report_.complete_ms = time_ms;
    report_.due_ms = time_ms + patience_.count();
    // A failure is over only when the whole attempt has succeeded.
    if (has_failed()) return;
  }
  publish();
}

void BackupHealth::note_nothing() {
  report_.index = report_.complete_ms = 0;
  note_reach(0, 0, {}, 0);
}

void BackupHealth::note_check(const BackupCheck& passed) {
  report_.checked_ms = passed.time_ms;
  report_.checked_index = passed.index;
  report_.check_failure.clear();
  publish();
}

void BackupHealth::note_failed_check(const Error& error) {
  spdlog::error("backup: the restore check failed: {}", error.message);
  report_.check_failure = error.message;
  publish();
}

bool BackupHealth::is_failing() {
  const auto report = backup_report().load();
  return report && !report->failure.empty();
}

void BackupHealth::publish() const {
  BackupReport shown = report_;
  const bool lacks_some =
      shown.unrestorable_count != 0 || (shown.log_index == 0 && shown.index != 0);
  if (lacks_some && !has_failed())
    shown.failure = "Not all databases can be restored until their new snapshots are complete.";
  backup_report() = std::make_shared<const BackupReport>(std::move(shown));
}

}  // namespace quorate
