// The checksum of each page of a database. Their sum is the digest of the pages.
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

class Checksums {
 public:
  // They are stored in chunks of this many, each of which fits into a page of the state database.
  static constexpr std::size_t kChunkPages = 500;

  PageNumber pages() const { return static_cast<PageNumber>(sums_.size()); }
  std::uint64_t digest() const { return digest_; }
  // 0 beyond the last page.
  std::uint64_t of(PageNumber page) const { return page <= pages() ? sums_[page - 1] : 0; }

  void set(PageNumber page, std::uint64_t sum) {
    if (page > pages()) sums_.resize(page);
    digest_ += sum - sums_[page - 1];
    sums_[page - 1] = sum;
    changed_chunks_.insert((page - 1) / kChunkPages);
  }
  void truncate(PageNumber last) {
    for (; pages() > last; sums_.pop_back()) set(pages(), 0);
  }

  std::size_t chunks() const { return (sums_.size() + kChunkPages - 1) / kChunkPages; }
  std::span<const std::uint64_t> chunk(std::size_t number) const {
    const std::size_t first = number * kChunkPages;
    return std::span(sums_).subspan(first, std::min(kChunkPages, sums_.size() - first));
  }
  // Since note_stored(). Some may be beyond the end by now.
  const std::set<std::size_t>& changed_chunks() const { return changed_chunks_; }
  void note_stored() { changed_chunks_.clear(); }
  void note_none_stored() {
    for (std::size_t number = 0; number < chunks(); ++number) changed_chunks_.insert(number);
  }

 private:
  std::vector<std::uint64_t> sums_;
  std::uint64_t digest_ = 0;
  std::set<std::size_t> changed_chunks_;
};

}  // namespace quorate::pages
