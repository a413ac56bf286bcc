#include "core/lanes/catalog_checkpoints.hpp"

#include <utility>

#include "core/storage/file.hpp"

namespace quorate {
namespace {

// A restart opens each database that has had entries since the checkpoint.
constexpr std::size_t kMostTouched = 256;
// So that is also why one is made once the other databases have been quiet for this long.
constexpr std::int64_t kQuietUs = 2'000'000;
constexpr std::int64_t kAfterFailedWriteUs = 1'000'000;

}  // namespace

Position CatalogCheckpoints::required_of(const DatabaseRecord& record) const {
  const std::lock_guard lock(mutex_);
  const DatabaseRecord* stored = stored_.find(record.info.id);
  return stored == nullptr ? record.created : stored->last;
}

bool CatalogCheckpoints::knows_drop_of(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  return stored_.was_dropped(id);
}

void CatalogCheckpoints::begin_at(Position position) {
  const std::lock_guard lock(mutex_);
  stored_ = Catalog(position);
  index_ = position.index;
}

bool CatalogCheckpoints::is_much(Volume volume) const {
  const CoreLimits& limits = node_.limits();
  return volume.entries >= limits.flush_entries ||
         volume.bytes >= std::min<std::uint64_t>(limits.flush_bytes, limits.log_retain_bytes);
}

void CatalogCheckpoints::note(const Entry& entry, bool is_for_lane, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  volume_ = {.entries = volume_.entries + 1, .bytes = volume_.bytes + entry.bytes()};
  if (entry.database == kMainDatabase) return;
  changed_us_ = now_us;
  period_ = {.entries = period_.entries + 1, .bytes = period_.bytes + entry.bytes()};
  if (is_much(period_)) {
    period_ = {};
    ++periods_;
  }
  if (!is_for_lane) return;
  unflushed_[entry.database] = entry.index;
  touched_.insert(entry.database);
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

bool CatalogCheckpoints::is_due(std::int64_t now_us) const {
  const std::lock_guard lock(mutex_);
  if (is_under_way_ || now_us < not_before_us_) return false;
  return is_hurried_ || is_much(volume_) || touched_.size() >= kMostTouched ||
         (changed_us_ && now_us - *changed_us_ >= kQuietUs);
}

CatalogCheckpoints::Flushes CatalogCheckpoints::begin(const NodeCatalog& catalog) {
  std::unique_lock lock(mutex_);
  if (std::exchange(is_under_way_, true)) return {};
  is_hurried_ = false;
  volume_ = {};
  touched_.clear();
  changed_us_.reset();
  lock.unlock();
  // Entries are noted before the catalog takes them, so `unflushed_` then covers all of the copy.
  Catalog copy = catalog.read([](const Catalog& latest) { return latest; });
  lock.lock();
  pending_ = std::move(copy);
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
  pool_.post([this, catalog = std::move(*pending_)]() mutable { write(std::move(catalog)); });
  pending_.reset();
}

// A failure leaves the old file or the new one, and the log serves both.
void CatalogCheckpoints::write(Catalog catalog) {
  StoredCatalog stored{.cluster_id = node_.cluster_id(),
                       .instance = node_.instance(),
                       .catalog = std::move(catalog)};
  const std::lock_guard file_lock(file_mutex_);
  if (is_file_final_ || node_.is_stopped()) return;
  const Result<void> written = write_catalog_file(store_.disk(), store_.catalog_file(), stored);
  const std::lock_guard lock(mutex_);
  is_under_way_ = false;
  if (written) {
    std::swap(stored_, stored.catalog);
    index_ = stored_.position().index;
  } else {
    is_hurried_ = true;
    not_before_us_ = node_.now_us() + kAfterFailedWriteUs;
  }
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
