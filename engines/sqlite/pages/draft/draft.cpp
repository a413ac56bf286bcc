#include "engines/sqlite/pages/draft/draft.hpp"

#include <algorithm>
#include <utility>

#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::pages {
namespace {

constexpr std::size_t kMemoryBytes = 32UL * 1024 * 1024;
constexpr std::size_t kSpillCheckBytes = 256UL * 1024;

// The open transactions of many databases must not take the space that commits rely on.
void check_room_to_spill(const std::filesystem::path& database) {
  std::error_code unknown;
  if (std::filesystem::space(database, unknown).available >=
      SpaceReserve::kBytes + SpaceLedger::process_bytes())
    return;
  throw ThrownError({.code = ErrorCode::disk_full,
                     .message = "The disk has no room for the transaction's changes."});
}

}  // namespace

Draft::Draft(PageCopy& copy, VacuumProgress& vacuum)
    : copy_(copy),
      vacuum_(vacuum),
      store_(copy.committed()->file, kMemoryBytes, copy.footprint().kept_bytes),
      layout_(copy.layout()),
      digest_(copy.row().pages_digest),
      sqlite_version_(copy.row().sqlite_version),
      copy_digest_(digest_),
      repaired_digest_(copy.has_left_log() ? std::optional(digest_) : std::nullopt),
      pages_(layout_.pages),
      released_end_(pages_) {}

bool Draft::is_in_file(Slot slot) const {
  return store_.is_in_file(std::uint64_t{slot} * layout_.page_bytes);
}

void Draft::load(PageNumber page, Slot slot, std::uint64_t checksum, std::string& bytes) {
  store_.read(std::uint64_t{slot} * layout_.page_bytes, layout_.page_bytes, bytes);
  if (is_in_file(slot) && checksum_of(page, bytes) != checksum) throw_damaged_page(page);
}

void Draft::read_sealed(PageNumber page, std::string& bytes) {
  const auto found = sealed_.find(page);
  if (found == sealed_.end()) return copy_.read(page, bytes);
  load(page, found->second.slot, found->second.checksum, bytes);
}

std::uint64_t Draft::sealed_checksum(PageNumber page) const {
  if (page > layout_.pages) return 0;
  const auto found = sealed_.find(page);
  return found == sealed_.end() ? copy_.checksums().of(page) : found->second.checksum;
}

void Draft::read_released(PageNumber page, std::string& bytes) {
  if (const auto found = released_.find(page); found != released_.end())
    return load(page, found->second.slot, found->second.checksum, bytes);
  if (page <= layout_.pages) return read_sealed(page, bytes);
  bytes.assign(layout_.page_bytes, '\0');
}

void Draft::read(PageNumber page, std::string& bytes) {
  const auto found = open_.find(page);
  if (found == open_.end()) return read_released(page, bytes);
  load(page, found->second.slot, found->second.checksum, bytes);
}

void Draft::put(Layer& layer, PageNumber page, std::string_view bytes) {
  if (page == 1) {
    after_ = bytes;
    clear_local_fields(after_);
    bytes = after_;
  }
  const auto [found, is_first] = layer.try_emplace(page);
  OpenPage& open = found->second;
  if (is_first && free_slots_.empty()) {
    open.slot = slots_++;
  } else if (is_first) {
    open.slot = free_slots_.back();
    free_slots_.pop_back();
  }
  const std::uint64_t at = std::uint64_t{open.slot} * layout_.page_bytes;
  store_.write(at, bytes);
  if (!is_in_file(open.slot)) return;
  open.checksum = checksum_of(page, bytes);
  if (is_first && at % kSpillCheckBytes == 0) check_room_to_spill(copy_.committed()->file);
}

void Draft::write(PageNumber page, std::string_view bytes) {
  put(open_, page, bytes);
  pages_ = std::max(pages_, page);
}

void Draft::cut(Layer& layer, PageNumber pages) {
  for (auto page = layer.upper_bound(pages); page != layer.end(); page = layer.erase(page))
    free(page->second.slot);
}

void Draft::truncate(PageNumber pages) {
  pages_ = pages;
  cut(open_, pages);
}

void Draft::free(Slot slot) {
  free_slots_.push_back(slot);
  if (free_slots_.size() < slots_) return;
  free_slots_.clear();
  slots_ = 0;
  store_.clear();
}

void Draft::discard_open() {
  truncate(0);
  pages_ = released_end_;
}

bool Draft::has_new_schema() {
  if (!open_.contains(1)) return false;
  read_released(1, before_);
  read(1, after_);
  return format::field_at(before_, format::kSchemaCookieField) !=
         format::field_at(after_, format::kSchemaCookieField);
}

void Draft::release_early() {
  if (open_.contains(1)) read(1, before_);
  truncate(open_.contains(1) ? format::field_at(before_, format::kPageCountField) : released_end_);
  released_end_ = pages_;
  cut(released_, pages_);
  if (released_.empty()) return released_.swap(open_);
  released_.merge(open_);
  // These pages were in the released batch already.
  for (auto& [page, newer] : open_) std::swap(released_.at(page), newer);
  cut(open_, 0);
}

void Draft::begin_sealing(PageNumber own_page, std::uint32_t sqlite_version, BatchSummary summary) {
  if (own_page == 0) own_page = layout_.own_page;
  // SQLite may leave any bytes in the unused part of an empty page.
  if (own_page != layout_.own_page || released_.contains(own_page))
    put(released_, own_page, empty_leaf(layout_));
  // SQLite may grow the file without writing every new page.
  for (PageNumber page = layout_.pages + 1; page <= released_end_; ++page) {
    if (!released_.contains(page)) put(released_, page, std::string(layout_.page_bytes, '\0'));
  }
  summary.follows_repair = repaired_digest_ == digest_;
  sealing_ = {.head = {.digest_before = digest_,
                       .pages = released_end_,
                       .own_page = own_page,
                       .sqlite_version = sqlite_version},
              .summary = std::move(summary),
              .batch = {.number = ++last_batch_},
              .has_changes = sqlite_version != sqlite_version_};
}

void Draft::seal_next_page() {
  count_step();
  const auto [page, open] = *released_.begin();
  released_.erase(released_.begin());
  load(page, open.slot, open.checksum, after_);
  before_.clear();
  if (page <= layout_.pages) read_sealed(page, before_);
  std::uint64_t checksum = 0;
  if (!changes_.add(page, before_, after_, checksum)) return free(open.slot);
  sealing_->has_changes = true;
  sealing_->batch.pages.push_back(page);
  digest_ += checksum - sealed_checksum(page);
  const SealedPage sealed{.slot = open.slot, .checksum = checksum, .batch = last_batch_};
  const auto [found, is_first] = sealed_.try_emplace(page, sealed);
  if (!is_first) free(std::exchange(found->second, sealed).slot);
}

void Draft::finish_sealing() {
  for (PageNumber page = layout_.pages; page > released_end_; --page) {
    digest_ -= sealed_checksum(page);
    if (const auto gone = sealed_.extract(page)) free(gone.mapped().slot);
  }
  ChangesHead& head = sealing_->head;
  head.is_last = true;
  head.digest_after = sealing_->batch.digest_after = digest_;
  layout_.pages = head.pages;
  layout_.own_page = head.own_page;
  sqlite_version_ = head.sqlite_version;
  if (!sealing_->batch.pages.empty()) batches_.push_back(std::move(sealing_->batch));
}

ChangesPart Draft::take(std::size_t max_bytes, std::string_view history, bool has_more_history) {
  const auto has_room = [&] {
    const std::size_t size = history.size() + changes_.size();
    return !has_more_history && (size < max_bytes || size == 0);
  };
  const std::size_t pages_before = sealing_->batch.pages.size();
  // New pages go into the part nearly whole. A sixteenth more leaves room for the rest.
  const std::size_t new_pages = released_end_ - std::min(released_end_, layout_.pages);
  const std::size_t new_bytes =
      std::min(max_bytes, std::min(new_pages, released_.size()) * layout_.page_bytes);
  changes_.reserve(new_bytes + new_bytes / 16);
  while (!released_.empty() && has_room()) seal_next_page();
  sealing_->has_changes |= !history.empty();
  ChangesPart part{.is_last = released_.empty() && !has_more_history};
  part.written_bytes =
      (sealing_->batch.pages.size() - pages_before) * layout_.page_bytes + history.size();
  if (part.is_last) finish_sealing();
  if (sealing_->has_changes) part.bytes = changes_.take(sealing_->head, sealing_->summary, history);
  if (part.is_last) sealing_.reset();
  return part;
}

bool Draft::follow_copy(std::uint64_t digest) {
  if (std::exchange(copy_digest_, digest) == digest) return true;
  if (batches_.empty() || batches_.front().digest_after != copy_digest_) return false;
  for (const PageNumber page : batches_.front().pages) {
    const auto found = sealed_.find(page);
    if (found == sealed_.end() || found->second.batch != batches_.front().number) continue;
    free(found->second.slot);
    sealed_.erase(found);
  }
  batches_.pop_front();
  return true;
}

}  // namespace quorate::pages
