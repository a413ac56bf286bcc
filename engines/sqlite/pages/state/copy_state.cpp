#include "engines/sqlite/pages/state/copy_state.hpp"

#include <SQLiteCpp/Column.h>

#include <utility>

#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"

namespace quorate::pages {
namespace {

// An index that is behind gains this much history after an entry, and in each check_health().
constexpr std::uint64_t kIndexedPerEntryBytes = 256UL * 1024;
constexpr std::uint64_t kIndexedPerCheckBytes = 4UL * 1024 * 1024;

// Returns 0 if the file cannot tell by itself, as after an interrupted checkpoint.
std::uint64_t index_without_log(const std::filesystem::path& file) {
  try {
    SQLite::Database alone = open_without_log(file);
    return alone.execAndGet("SELECT applied_index FROM state").getInt64();
  } catch (const SQLite::Exception&) {
    return 0;
  }
}

}  // namespace

CopyState::CopyState(const std::filesystem::path& file, const Footprint& footprint)
    : database_(file, StateDatabase::Access::write),
      log_(database_.database(), footprint.state_wal),
      watch_(database_.database(), log_),
      applied_index_(database_.applied_index()) {
  limit_cache(database_.database(), footprint.copy_cache_kib);
  if (system_disk().size_of(with_suffix(database_.database().getFilename(), "-wal")) == 0) return;
  // SQLite ends the log at a damaged frame. If later ones were copied into the file already, pages
  // of different commits are mixed, each with a right stamp.
  if (index_without_log(file) > applied_index_)
    throw_damage("its write-ahead log has lost commits");
}

Result<void> CopyState::raise_format(ClusterFormat format) {
  if (format <= database_.format()) return {};
  database_.write([&] { database_.store_format(format); });
  return log_.sync();
}

HistoryKeeper& CopyState::history() {
  return history_ ? *history_ : history_.emplace(database_.database());
}

void CopyState::write_history(const std::function<void(HistoryKeeper&)>& writes) {
  try {
    database_.write([&] {
      writes(history());
      history().end_writing();
    });
  } catch (...) {
    history_.reset();
    throw;
  }
}

bool CopyState::try_write_history(const std::function<void(HistoryKeeper&)>& writes) {
  try {
    write_history(writes);
    return true;
  } catch (const SQLite::Exception& failure) {
    if (to_error(failure).code != ErrorCode::disk_full) throw;
    return false;
  }
}

void CopyState::open_history() {
  holds_expired_ = history().oldest() != 0;
  if (!history().is_empty()) try_write_history([](HistoryKeeper&) {});
}

// The last of the disk is for entries.
bool CopyState::index_history(std::uint64_t more_bytes) {
  if (is_index_paused_ || !history().is_index_behind()) return false;
  std::error_code ignored;
  is_index_paused_ =
      std::filesystem::space(database_.database().getFilename(), ignored).available <
          SpaceReserve::kPlentyBytes ||
      !try_write_history([more_bytes](HistoryKeeper& keeper) { keeper.index_keys(more_bytes); });
  return !is_index_paused_;
}

// Deleting overwrites the rows only in new frames of the write-ahead log. The file and the earlier
// frames keep them until the log has been copied and cut, which a reader may hold up.
Result<void> CopyState::erase_expired() {
  if (auto shrunk = log_.shrink(); !shrunk) return shrunk;
  const std::filesystem::path log = with_suffix(database_.database().getFilename(), "-wal");
  holds_expired_ = system_disk().size_of(log).value_or(0) != 0;
  return {};
}

Result<void> CopyState::apply(const CopyProgress& after, const MetaChange& change,
                              HeldHistory* added, bool tells_of_restore) {
  if (after.applied.index <= applied_index_) return {};
  const bool is_affected = change.membership || change.accounts || !change.outcomes.empty() ||
                           added != nullptr || tells_of_restore ||
                           history().has_expired(after.clock_us);
  if (!is_affected) return {};
  const std::uint64_t oldest = history().oldest();
  write_history([&](HistoryKeeper& keeper) {
    database_.store(after.applied.index, after.elapsed_us, change);
    if (tells_of_restore) keeper.add_restore(after.applied.index, after.clock_us);
    if (added != nullptr) {
      added->for_each_part(
          [&](std::string_view items) { keeper.add(items, after.applied.index, after.clock_us); });
    }
    keeper.end_entry(after.clock_us);
  });
  applied_index_ = after.applied.index;
  const bool has_removed = history().oldest() != oldest;
  holds_expired_ |= has_removed;
  index_history(kIndexedPerEntryBytes);
  return has_removed && history().is_empty() ? erase_expired() : log_.maintain();
}

Result<void> CopyState::save(const Checkpoint& checkpoint, Checksums& checksums) {
  database_.write([&] { database_.store(checkpoint, checksums); });
  checksums.note_stored();
  if (auto synced = log_.sync(); !synced) return synced;
  return log_.maintain();
}

Result<void> CopyState::reset(const Checkpoint& checkpoint, Checksums& checksums,
                              const MetaChange& change) {
  const CopyProgress& progress = checkpoint.progress;
  database_.write([&] {
    database_.store(progress.applied.index, progress.elapsed_us, change);
    database_.store(checkpoint, checksums);
  });
  const bool goes_back = progress.applied.index < applied_index_;
  applied_index_ = progress.applied.index;
  checksums.note_stored();
  // The file alone must never seem to be ahead of its log.
  if (auto copied = goes_back ? log_.checkpoint() : Result<void>(); !copied) return copied;
  return log_.sync();
}

Result<void> CopyState::check_health() {
  if (auto in_place = watch_.check_in_place(); !in_place) return in_place;
  if (database_.has_met_damage()) {
    return fail(ErrorCode::quarantined, "A page of " + database_.database().getFilename() +
                                            " does not match its checksum.");
  }
  if (auto unchanged = watch_.check_unchanged(); !unchanged) return unchanged;
  is_index_paused_ = false;
  if (index_history(kIndexedPerCheckBytes)) {
    if (auto kept = log_.maintain(); !kept && kept.error().code != ErrorCode::disk_full)
      return kept;
  }
  // While entries keep coming, the usual checkpoints overwrite the log.
  const bool is_quiet = std::exchange(checked_index_, applied_index_) == applied_index_;
  return holds_expired_ && (is_quiet || history().is_empty()) ? erase_expired() : Result<void>();
}

}  // namespace quorate::pages
