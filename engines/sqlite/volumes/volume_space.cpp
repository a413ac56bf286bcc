#include "engines/sqlite/volumes/volume_space.hpp"

#include <algorithm>

namespace quorate::volume {
namespace {

// So files that come and go, such as journals, move no pages. It is 16 MiB at the usual page size.
constexpr std::uint64_t kKeptFreePages = 4'096;
constexpr std::uint64_t kKeptShare = 8;
constexpr std::uint64_t kIncrementalVacuum = 2;

constexpr std::uint64_t kPagesInCommit = 256;
constexpr std::uint64_t kPagesInCollection = 1'024;
// For each page, SQLite may search the whole list of free ones.
constexpr std::uint64_t kMostSearchedPages = 1ULL << 28;

}  // namespace

std::uint64_t surplus_pages(VolumeTables& tables) {
  const std::uint64_t free = tables.select("PRAGMA main.freelist_count").number(0);
  if (free <= kKeptFreePages) return 0;
  if (tables.select("PRAGMA main.auto_vacuum").number(0) != kIncrementalVacuum) return 0;
  const std::uint64_t used = tables.select("PRAGMA main.page_count").number(0) - free;
  return free - std::min(free, std::max(kKeptFreePages, used / kKeptShare));
}

std::uint64_t pages_to_give_back(std::uint64_t surplus, bool is_commit) {
  if (surplus == 0 || (is_commit && surplus < kPagesInCommit)) return 0;
  return std::min({surplus, is_commit ? kPagesInCommit : kPagesInCollection,
                   std::max<std::uint64_t>(kMostSearchedPages / surplus, 1)});
}

}  // namespace quorate::volume
