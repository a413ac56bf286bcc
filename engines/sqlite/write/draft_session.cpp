#include "engines/sqlite/write/draft_session.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <utility>

#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

// SQLite's own limit.
constexpr std::int64_t kMostPages = 4'294'967'294;

// How long save_space() has an effect. It is called repeatedly while space is short.
constexpr std::chrono::seconds kSavingTime{2};

std::uint64_t status_of(sqlite3* database, int counter, bool resets = false) {
  int value = 0;
  int highest = 0;
  sqlite3_db_status(database, counter, &value, &highest, resets ? 1 : 0);
  return static_cast<unsigned>(value);
}

}  // namespace

DraftSession::DraftSession(pages::Draft& draft, pages::PageCopy& copy, BatchHistory& history,
                           DatabaseActivity& activity)
    : draft_(draft),
      history_(history),
      vfs_(draft, copy.committed()->file),
      most_pages_(kMostPages) {
  try {
    connection_.emplace(copy.committed()->file, Connection::Access::draft, vfs_.name());
    limit_cache(database(), copy.footprint().draft_cache_kib);
    connection_->report_to(activity);
    vfs_.report_to(connection_->guard());
    runner_.emplace(*connection_, copy, history);
    begin_.emplace(connection_->handle(), "BEGIN IMMEDIATE");
    commit_.emplace(connection_->handle(), "COMMIT");
    overwrite_deleted(true);
  } catch (const SQLite::Exception&) {
    if (vfs_.failure()) throw ThrownError(*vfs_.failure());
    throw;
  }
}

void DraftSession::begin() {
  if (saves_space_until_ && std::chrono::steady_clock::now() > *saves_space_until_) {
    saves_space_until_.reset();
    overwrite_deleted(true);
  }
  begin_->run();
  status_of(connection_->handle(), SQLITE_DBSTATUS_CACHE_WRITE, true);
  runner_->begin_batch();
}

bool DraftSession::roll_back() noexcept {
  if (!runner_->is_ended()) database().tryExec("ROLLBACK");
  // Free pages in the cache may still hold what was rolled back.
  if (draft_.open_pages() != 0) sqlite3_db_release_memory(connection_->handle());
  return runner_->is_ended() && !runner_->has_committed() && !failure();
}

PageNumber DraftSession::find_own_page() {
  if (!draft_.layout().policy().has_own_table) return 0;
  const Result<PageNumber> page =
      guarded([this]() -> Result<PageNumber> { return pages::find_own_page(database()); });
  if (failure()) throw ThrownError(*failure());
  throw_if_failed(page);
  if (*page == 0)
    throw ThrownError({.code = ErrorCode::internal, .message = "_cluster_meta is gone."});
  return *page;
}

void DraftSession::overwrite_deleted(bool overwrites) {
  database().tryExec(overwrites ? "PRAGMA secure_delete = ON" : "PRAGMA secure_delete = FAST");
}

bool DraftSession::save_space() {
  const bool saves_already = saves_space_until_.has_value();
  saves_space_until_ = std::chrono::steady_clock::now() + kSavingTime;
  if (!saves_already) overwrite_deleted(false);
  return !saves_already;
}

// A plain database may have a size limit, which must hold exactly, whatever is in flight. For
// `main` it is only about the disk: it counts from the last sealed batch, and is set rarely, which
// is slow.
void DraftSession::limit_growth(std::uint64_t bytes) {
  if (bytes == kAnyGrowth && most_pages_ == kMostPages) return;
  const std::int64_t pages = draft_.layout().pages;
  const std::int64_t left = most_pages_ - pages;
  const auto allowed = static_cast<std::int64_t>(
      std::min<std::uint64_t>(bytes / draft_.layout().page_bytes, kMostPages));
  if (draft_.layout().policy().may_have_size_limit)
    return set_most_pages(std::max(pages, draft_.copy().layout().pages + allowed));
  if (bytes != kAnyGrowth && left >= allowed / 2 && left <= allowed + allowed / 4) return;
  set_most_pages(pages + allowed);
}

void DraftSession::set_most_pages(std::int64_t pages) {
  pages = std::min(pages, kMostPages);
  if (std::exchange(most_pages_, pages) == pages) return;
  database().exec("PRAGMA max_page_count = " + std::to_string(most_pages_));
}

// SQLite does not tell how many pages in its cache are changed, so they are written now if they
// could be too many. Pages that are still in use are written at commit.
Result<void> DraftSession::check_written(const PrepareLimits& limits) {
  // The history takes its size twice: in the state database and in its write-ahead log.
  const auto written = [this] {
    return draft_.open_pages() * draft_.layout().page_bytes + 2 * history_.size();
  };
  const std::uint64_t cached = status_of(connection_->handle(), SQLITE_DBSTATUS_CACHE_USED);
  if (written() + cached <= limits.write_bytes) return {};
  const int code = sqlite3_db_cacheflush(connection_->handle());
  // The connection does not remember this error.
  if (code != SQLITE_OK && code != SQLITE_BUSY)
    return fail(error_code_of(code), sqlite3_errstr(code));
  if (written() <= limits.write_bytes) return {};
  return fail(ErrorCode::disk_full, "The transaction changes more pages than there is room for.");
}

}  // namespace quorate
