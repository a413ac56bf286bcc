#include "clients/mount/page_fetch.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate::mount {
namespace {

constexpr int kMostRoundsWithoutGain = 1'000;

// A set of pages that takes one bit for each page of the database.
class MissingPages {
 public:
  std::size_t count() const { return count_; }

  void resize(PageNumber pages) {
    for (; bits_.size() > std::size_t{pages} + 1; bits_.pop_back()) count_ -= bits_.back() ? 1 : 0;
    bits_.resize(std::size_t{pages} + 1);
  }
  void set(PageNumber page, bool is_missing) {
    if (page == 0 || page >= bits_.size() || bits_[page] == is_missing) return;
    bits_[page] = is_missing;
    is_missing ? ++count_ : --count_;
    if (is_missing) lowest_ = std::min(lowest_, page);
  }
  std::vector<PageNumber> first(std::size_t most) {
    std::vector<PageNumber> pages;
    for (PageNumber page = lowest_; pages.size() < std::min(most, count_); ++page) {
      if (bits_[page]) pages.push_back(page);
    }
    if (!pages.empty()) lowest_ = pages.front();
    return pages;
  }

 private:
  std::vector<bool> bits_;
  std::size_t count_ = 0;
  // None is missing below it.
  PageNumber lowest_ = std::numeric_limits<PageNumber>::max();
};

// Notes what the reply says is missing. Returns the next page whose checksum is to be compared, or
// 0 if there is none.
PageNumber compare(const PageFetch& fetch, const PageQuery& query, const PageReply& reply,
                   MissingPages& missing) {
  if (query.since && !reply.changed) return 1;
  for (const PageNumber page : reply.changed.value_or(std::vector<PageNumber>()))
    missing.set(page, true);
  PageNumber page = query.checksums_from;
  for (const std::uint64_t checksum : reply.checksums) {
    if (fetch.checksum(page) != checksum) missing.set(page, true);
    ++page;
  }
  return page > reply.page_count ? 0 : page;
}

}  // namespace

std::unexpected<Error> database_was_replaced() {
  return fail(ErrorCode::precondition_failed, ErrorReason::database_replaced,
              "The database has been restored since the mount has opened it.");
}

Result<PageState> fetch_pages(const PageFetch& fetch) {
  PageQuery query{.since = fetch.since, .checksums_from = fetch.since ? 0U : 1U};
  MissingPages missing;
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  bool is_first = true;
  for (int rounds_without_gain = 0; rounds_without_gain < kMostRoundsWithoutGain;) {
    const Result<PageReply> reply = fetch.ask(query);
    if (!reply) return fail(reply);
    if (reply->epoch != fetch.epoch) return database_was_replaced();
    missing.resize(reply->page_count);
    if (std::exchange(is_first, false)) {
      for (const PageNumber page : fetch.doubtful) missing.set(page, true);
    }
    query.checksums_from = compare(fetch, query, *reply, missing);
    for (const NumberedPage& page : reply->pages) {
      if (auto put = fetch.put(page.number, page.bytes); !put) return fail(put);
      missing.set(page.number, false);
    }
    if (missing.count() == 0 && query.checksums_from == 0) {
      return PageState{.epoch = reply->epoch,
                       .digest = reply->digest,
                       .page_bytes = reply->page_bytes,
                       .page_count = reply->page_count};
    }
    const bool has_gained = query.checksums_from == 0 && missing.count() < fewest;
    if (has_gained) fewest = missing.count();
    rounds_without_gain = has_gained ? 0 : rounds_without_gain + 1;
    query.since = reply->digest;
    query.wanted = missing.first(kPageMessageBytes / reply->page_bytes);
    if (fetch.on_progress) fetch.on_progress(std::uint64_t{missing.count()} * reply->page_bytes);
  }
  return fail(ErrorCode::overloaded, "The database changes faster than it can be fetched.");
}

}  // namespace quorate::mount
