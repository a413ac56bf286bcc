#include "core/lanes/catalog_checkpoints.hpp"

#include <algorithm>
#include <utility>

#include "base/files/file.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {
namespace {

// A restart opens each database that has had entries since the checkpoint.
constexpr std::size_t kMostTouched = 256;
// So that is also why one is made once the other databases have been quiet for this long.
constexpr std::int64_t kQuietUs = 2'000'000;
constexpr std::int64_t kAfterFailedWriteUs = 1'000'000;
// A checkpoint flushes two files of each database. For every so many of them, it comes later by
// CoreLimits::flush_entries. That has a limit, because each reads those entries after a crash.
constexpr std::size_t kDatabasesPerInterval = 8;
constexpr std::size_t kMaxIntervals = 4;

}  // namespace

Position CatalogCheckpoints::required_of(const DatabaseRecord& record) const {
  const std::lock_guard lock(mutex_);
  const DatabaseRecord* stored = stored_->find(record.info.id);
  return stored == nullptr ? record.created : stored->last;
}

bool CatalogCheckpoints::knows_drop_of(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  return stored_->was_dropped(id);
}

bool CatalogCheckpoints::is_much(Volume volume) const {
  const CoreLimits& limits = node_.limits();
  return volume.entries >= limits.flush_entries ||
         volume.bytes >= std::min<std::uint64_t>(limits.flush_bytes, limits.log_retain_bytes);
}

void CatalogCheckpoints::note(const Entry& entry, bool is_for_lane, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  volume_ = {.entries = volume_.entries + 1, .bytes = volume_.bytes + entry.bytes()};
  changes_.position = entry.position();
  // The upgrade is among these. Until it is stored, the node depends on `main`.
  if (entry.kind == EntryKind::membership) is_hurried_ = true;
  if (!is_for_lane && entry.kind != EntryKind::catalog) return;
  if (entry.kind == EntryKind::catalog && entry.database != kClusterEntry)
    changes_.entries.push_back(entry);
  changed_us_ = now_us;
  period_ = {.entries = period_.entries + 1, .bytes = period_.bytes + entry.bytes()};
  if (is_much(period_)) {
    period_ = {};
    ++periods_;
  }
  if (!is_for_lane) return;
  unflushed_[entry.database] = entry.index;
  if (!is_unfinished_part(entry)) changes_.last[entry.database] = entry.position();
}

void CatalogCheckpoints::note_flushed(DatabaseId id, Index through) {
  const std::lock_guard lock(mutex_);
  for (Flushes* flushes : {&unflushed_, &awaited_}) {
    const auto found = flushes->find(id);
    if (found != flushes->end() && found->second <= through) flushes->erase(found);
  }
  write_if_ready();
}

void CatalogCheckpoints::hurry() {
  const std::lock_guard lock(mutex_);
  is_hurried_ = true;
}

void CatalogCheckpoints::check_file() {
  const std::lock_guard file_lock(file_mutex_);
  if (is_file_final_) return;
  const auto found = read_catalog_file(store_.disk(), store_.catalog_file());
  if (!found || !*found || (*found)->instance != node_.instance() ||
      (*found)->catalog.position().index != index_)
    hurry();
}

Result<void> CatalogCheckpoints::put_back_file() {
  const std::lock_guard file_lock(file_mutex_);
  if (is_file_final_ || index_ == 0 || store_.disk().size_of(store_.catalog_file())) return {};
  const std::lock_guard lock(mutex_);
  return write_catalog_file(
      store_.disk(), store_.catalog_file(),
      {.cluster_id = node_.cluster_id(), .instance = node_.instance(), .catalog = *stored_});
}

bool CatalogCheckpoints::is_due(std::int64_t now_us) const {
  const std::lock_guard lock(mutex_);
  if (is_under_way_ || now_us < not_before_us_) return false;
  const std::size_t intervals =
      std::clamp<std::size_t>(changes_.last.size() / kDatabasesPerInterval, 1, kMaxIntervals);
  return is_hurried_ || is_much({.entries = volume_.entries / intervals, .bytes = volume_.bytes}) ||
         changes_.last.size() >= kMostTouched || (changed_us_ && now_us - *changed_us_ >= kQuietUs);
}

CatalogCheckpoints::Flushes CatalogCheckpoints::begin() {
  const std::lock_guard lock(mutex_);
  if (std::exchange(is_under_way_, true)) return {};
  is_hurried_ = false;
  volume_ = {};
  changed_us_.reset();
  pending_ = std::exchange(changes_, {});
  if (node_.keeps(Rule::flush_databases_first)) awaited_ = unflushed_;
  write_if_ready();
  return awaited_;
}

Index CatalogCheckpoints::awaited_of(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  const auto found = awaited_.find(id);
  return found == awaited_.end() ? 0 : found->second;
}

void CatalogCheckpoints::write_if_ready() {
  if (!pending_ || !awaited_.empty()) return;
  pool_.post([this, changes = std::move(*pending_)] { write(changes); });
  pending_.reset();
}

// A failure leaves the old file or the new one, and the log serves both.
void CatalogCheckpoints::write(const Changes& changes) {
  const std::lock_guard file_lock(file_mutex_);
  if (is_file_final_ || node_.is_stopped()) return;
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const Catalog> former = stored_;
  lock.unlock();
  StoredCatalog stored{.cluster_id = node_.cluster_id(),
                       .instance = node_.instance(),
                       .catalog = unwritten_ ? std::move(*unwritten_) : Catalog(*former)};
  unwritten_.reset();
  const auto apply = [&catalog = stored.catalog](const Entry& entry) {
    // The node's own catalog has refused the same ones.
    [[maybe_unused]] const Result<void> applied = catalog.apply(entry);
  };
  std::ranges::for_each(changes.entries, apply);
  for (const auto& [id, last] : changes.last)
    apply({.index = last.index, .term = last.term, .payload = {}, .database = id});
  if (const auto end = changes.position)
    apply({.index = end->index, .term = end->term, .payload = {}});
  if (node_.keeps(Rule::store_cluster_state)) stored.catalog.set_cluster(*catalog_.cluster());

  const Result<void> written = write_catalog_file(store_.disk(), store_.catalog_file(), stored);
  lock.lock();
  is_under_way_ = false;
  if (written) {
    stored_ = std::make_shared<const Catalog>(std::move(stored.catalog));
    index_ = stored_->position().index;
  } else {
    unwritten_ = std::move(stored.catalog);
    is_hurried_ = true;
    not_before_us_ = node_.now_us() + kAfterFailedWriteUs;
  }
  // Freeing the former catalog takes long.
  lock.unlock();
}

Result<void> CatalogCheckpoints::replace_file(Catalog catalog, std::set<DatabaseId> lacking) {
  const std::lock_guard lock(file_mutex_);
  if (is_file_final_) return fail(ErrorCode::shutting_down, "The node is being reopened.");
  Result<void> written = write_catalog_file(store_.disk(), store_.catalog_file(),
                                            {.cluster_id = node_.cluster_id(),
                                             .instance = node_.instance(),
                                             .catalog = std::move(catalog),
                                             .lacking = std::move(lacking)});
  is_file_final_ = written.has_value();
  return written;
}

Result<void> CatalogCheckpoints::remove_file() {
  const std::lock_guard lock(file_mutex_);
  is_file_final_ = true;
  const std::filesystem::path file = store_.catalog_file();
  if (!store_.disk().size_of(file)) return {};
  if (auto removed = store_.disk().remove(file); !removed) return removed;
  return store_.disk().sync_directory(directory_of(file));
}

}  // namespace quorate
