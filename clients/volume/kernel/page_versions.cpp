#include "clients/volume/kernel/page_versions.hpp"

#include "engines/sqlite/format/database_header.hpp"

namespace quorate::volume {
namespace {

// The nodes fold a longer WAL before it restarts, so its edits would only add to their work.
constexpr std::uint64_t kMaxHintedWalBytes = 8UL * 1024 * 1024;
constexpr std::size_t kMaxHintedPages = 16'384;

}  // namespace

bool PageVersions::follows(InodeId wal) {
  const MutexLock lock(mutex_);
  return wals_.contains(wal);
}

void PageVersions::follow(InodeId wal, format::WalLayout layout, InodeId database) {
  const MutexLock lock(mutex_);
  wals_[wal] = {.inode = wal, .database = database, .layout = layout};
  wal_of_database_[database] = wal;
}

void PageVersions::forget(InodeId wal) {
  const MutexLock lock(mutex_);
  if (const auto followed = wals_.extract(wal)) wal_of_database_.erase(followed.mapped().database);
}

WriteHints PageVersions::hints_for(InodeId inode, const format::WalWrite& write) {
  const MutexLock lock(mutex_);
  if (const auto wal = wals_.find(inode); wal != wals_.end())
    return wal->second.hints_for_frames(write);
  const auto wal = wal_of_database_.find(inode);
  if (wal == wal_of_database_.end()) return {};
  return wals_.at(wal->second).hints_for_checkpoint(write.range());
}

WriteHints PageVersions::FollowedWal::hints_for_frames(const format::WalWrite& write) {
  WriteHints hints;
  // Transactions that roll back can name any number of pages.
  if (latest.size() > kMaxHintedPages) latest.clear();
  for (const std::uint64_t frame : layout.frames_in(write.range())) {
    const ByteRange page = layout.page_of(frame);
    const std::string_view number = write.into(layout.part_of(frame, 0, sizeof(PageNumber)));
    if (number.size() == sizeof(PageNumber)) {
      const std::uint64_t home = std::uint64_t{format::field_at(number, 0) - 1} * layout.page_bytes;
      const auto former = latest.extract(home);
      if (page.end > kMaxHintedWalBytes) continue;
      earlier[frame] = former ? FilePosition{inode, former.mapped()} : FilePosition{database, home};
      latest.emplace(home, page.begin);
    }
    if (const auto found = earlier.find(frame); found != earlier.end())
      hints.push_back({.range = page, .source = found->second});
  }
  return hints;
}

WriteHints PageVersions::FollowedWal::hints_for_checkpoint(ByteRange write) const {
  WriteHints hints;
  for (std::uint64_t home = write.begin - write.begin % layout.page_bytes; home < write.end;
       home += layout.page_bytes) {
    if (const auto found = latest.find(home); found != latest.end())
      hints.push_back(
          {.range = {home, home + layout.page_bytes}, .source = {inode, found->second}});
  }
  return hints;
}

}  // namespace quorate::volume
