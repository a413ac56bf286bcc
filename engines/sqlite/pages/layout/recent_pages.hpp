// Remembers which pages the latest batches have changed, so that a mount can follow a database
// without comparing all checksums. It is empty until somebody asks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>
#include <ranges>
#include <span>
#include <vector>

#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

class RecentPages {
 public:
  bool is_followed() const { return is_followed_; }

  // `passed`: the digests on the way, if the commit has several batches.
  void add(std::uint64_t digest_before, std::uint64_t digest_after, std::vector<PageNumber> pages,
           std::span<const std::uint64_t> passed = {}) {
    if (pages.empty()) return;
    pages_ += pages.size() + passed.size();
    batches_.push_back({.before = digest_before,
                        .after = digest_after,
                        .pages = std::move(pages),
                        .passed = {passed.begin(), passed.end()}});
    for (; batches_.size() > kMostBatches || pages_ > kMostPages; batches_.pop_front())
      pages_ -= batches_.front().pages.size() + batches_.front().passed.size();
  }

  // Returns the pages that differ between the two digests, and perhaps more, in ascending order.
  // nullopt if that is not known.
  std::optional<std::vector<PageNumber>> between(std::uint64_t since, std::uint64_t now) {
    is_followed_ = true;
    std::vector<PageNumber> changed;
    for (const Batch& batch : std::views::reverse(batches_)) {
      if (now == since || batch.after != now) break;
      changed.insert(changed.end(), batch.pages.begin(), batch.pages.end());
      now = std::ranges::count(batch.passed, since) != 0 ? since : batch.before;
    }
    if (now != since) return std::nullopt;
    std::ranges::sort(changed);
    changed.erase(std::ranges::unique(changed).begin(), changed.end());
    return changed;
  }

 private:
  static constexpr std::size_t kMostBatches = 4'096;
  static constexpr std::size_t kMostPages = 65'536;

  struct Batch {
    std::uint64_t before = 0;
    std::uint64_t after = 0;
    std::vector<PageNumber> pages;
    std::vector<std::uint64_t> passed;
  };

  bool is_followed_ = false;
  std::deque<Batch> batches_;
  std::size_t pages_ = 0;
};

}  // namespace quorate::pages
