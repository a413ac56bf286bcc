#include "server/backup/format/clock_check.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "base/util/unix_time.hpp"
#include "server/backup/format/log_cutter.hpp"

namespace quorate {
namespace {

// Takes the times of entries and files in the order of the log.
class TimeOrder {
 public:
  explicit TimeOrder(std::int64_t wanted_ms) : wanted_ms_(wanted_ms) {}

  bool has_later() const { return first_later_ != 0; }

  void take_entry(const Entry& entry, std::int64_t time_ms) {
    if (time_ms == 0) return;
    const bool is_later_entry = time_ms > wanted_ms_;
    if (is_later_entry && !has_later()) {
      first_later_ = entry.index;
      first_later_ms_ = time_ms;
    }
    take_bound(entry.index, time_ms);
    if (entry.kind != EntryKind::batch) return;
    // The batches of one database are always in order.
    if (is_later_entry)
      later_databases_.insert(entry.database);
    else if (later_databases_.contains(entry.database))
      is_ambiguous_ = true;
  }

  // The log had reached this index at that time.
  void take_bound(Index index, std::int64_t time_ms) {
    if (!has_later() || index < first_later_ || time_ms == 0) return;
    if (time_ms <= wanted_ms_) last_earlier_ = std::max(last_earlier_, index);
    if (time_ms < first_later_ms_ - kMaxTimeDisorderMs) is_ambiguous_ = true;
  }

  Result<void> verdict(const std::string& option) const {
    if (!is_ambiguous_) return {};
    std::string message =
        "That time is ambiguous, because the leader's clock went backwards after " +
        place_text(first_later_, first_later_ms_) + ". Give an index instead: " + option + " " +
        std::to_string(first_later_ - 1) + " stops before that entry";
    if (last_earlier_ != 0)
      message += ", and " + option + " " + std::to_string(last_earlier_) +
                 " includes all that is dated up to that time";
    return fail(ErrorCode::not_found, message + ". `quorate backup log` lists the entries.");
  }

 private:
  const std::int64_t wanted_ms_;
  Index first_later_ = 0;
  std::int64_t first_later_ms_ = 0;
  Index last_earlier_ = 0;
  std::set<DatabaseId> later_databases_;
  bool is_ambiguous_ = false;
};

// A file's name has the latest time in it. So a step backwards is in a file whose name is out of
// order with a neighbour's, or in the last one.
bool may_step_back(std::span<const BackupLog> logs, std::size_t at) {
  return at + 1 == logs.size() || logs[at + 1].time_ms < logs[at].time_ms ||
         (at != 0 && logs[at].time_ms < logs[at - 1].time_ms);
}

}  // namespace

Result<void> check_time_is_unambiguous(BackupReader& reader, const BackupMoment& moment) {
  if (!moment.time_ms) return {};
  const BackupCatalog& files = reader.files();
  Index start = 0;
  for (const BackupManifest& each : starting_points(files)) {
    if (moment.includes(each.index, each.time_ms)) start = std::max(start, each.index);
  }
  TimeOrder order(*moment.time_ms);
  const auto take = [&order](const Entry& entry) -> Result<bool> {
    const Result<std::int64_t> time_ms = time_ms_of(entry);
    if (!time_ms) return fail(time_ms);
    order.take_entry(entry, *time_ms);
    return true;
  };
  const std::span logs(files.logs);
  Index passed = 0;
  // The time may be reached in the next file.
  bool is_near = true;
  for (std::size_t at = 0; at < logs.size(); ++at) {
    const BackupLog& log = logs[at];
    // A time that has not come yet is wrong for certain, and a snapshot has those entries.
    if (log.last <= passed || (log.last <= start && log.time_ms > unix_ms())) continue;
    const bool is_later_file = log.time_ms > *moment.time_ms;
    const bool must_read = is_later_file
                               ? is_near || may_step_back(logs, at)
                               : order.has_later() && at != 0 && log.time_ms < logs[at - 1].time_ms;
    is_near = !is_later_file || !order.has_later();
    if (must_read) {
      // The restore reports a lost file if it needs that.
      Result<void> read = reader.read(logs.subspan(at, 1), passed, take);
      if (!read && !is_lost(read.error())) return read;
    }
    order.take_bound(log.last, log.time_ms);
    passed = log.last;
  }
  for (const BackupSnapshot& each : files.snapshots) order.take_bound(each.index, each.time_ms);
  return order.verdict(moment.option);
}

}  // namespace quorate
