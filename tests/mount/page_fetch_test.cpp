#include "clients/mount/page_fetch.hpp"

#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>

#include "base/util/error_reason.hpp"
#include "engines/sqlite/pages/layout/checksums.hpp"
#include "engines/sqlite/pages/layout/recent_pages.hpp"

namespace quorate::mount {
namespace {

// A database that changes between any two replies, which have few pages and checksums. Now and
// then another node replies, which does not know what has changed.
struct MovingDatabase {
  void change() {
    const std::uint64_t before = checksums.digest();
    const PageNumber count =
        random() % 8 == 0 ? 1 + random() % 60 : std::max(checksums.pages(), 1U);
    std::vector<PageNumber> changed{static_cast<PageNumber>(1 + random() % count)};
    for (PageNumber page = checksums.pages() + 1; page <= count; ++page) changed.push_back(page);
    checksums.truncate(count);
    pages.erase(pages.upper_bound(count), pages.end());
    for (const PageNumber page : changed) {
      // Few contents, so that pages and digests return to what they were.
      pages[page] = std::to_string(random() % 3);
      checksums.set(page, pages::checksum_of(page, pages[page]));
    }
    recent.add(before, checksums.digest(), changed);
  }

  PageReply reply_to(const PageQuery& query) {
    while (random() % 2 == 0) change();
    if (random() % 25 == 0) recent = {};
    PageReply reply{
        .digest = checksums.digest(), .page_bytes = 512, .page_count = checksums.pages()};
    if (query.since) reply.changed = recent.between(*query.since, reply.digest);
    if (hides_changes && query.since) reply.changed.emplace();
    for (PageNumber page = query.checksums_from;
         page != 0 && page <= reply.page_count && reply.checksums.size() < 16; ++page)
      reply.checksums.push_back(checksums.of(page));
    for (const auto& numbers : {query.wanted, reply.changed.value_or(std::vector<PageNumber>())}) {
      for (const PageNumber page : numbers) {
        if (page <= reply.page_count && reply.pages.size() < 12)
          reply.pages.push_back({.number = page, .bytes = pages[page]});
      }
    }
    return reply;
  }

  std::mt19937 random;
  bool hides_changes = false;
  std::map<PageNumber, std::string> pages = {};
  pages::Checksums checksums = {};
  pages::RecentPages recent = {};
};

// Returns whether the replica was the database after each of many fetches.
bool follows(unsigned seed, bool hides_changes) {
  MovingDatabase database{.random = std::mt19937(seed), .hides_changes = hides_changes};
  database.change();
  std::map<PageNumber, std::string> replica;
  PageFetch fetch{.ask = [&](const PageQuery& query) { return database.reply_to(query); },
                  .checksum =
                      [&](PageNumber page) {
                        return replica.contains(page) ? pages::checksum_of(page, replica[page]) : 0;
                      },
                  .put = [&](PageNumber page, std::string_view bytes) -> Result<void> {
                    replica[page] = bytes;
                    return {};
                  }};
  for (int round = 0; round < 40; ++round) {
    const Result<PageState> state = fetch_pages(fetch);
    REQUIRE(state);
    replica.erase(replica.upper_bound(state->page_count), replica.end());
    if (replica != database.pages || state->digest != database.checksums.digest()) return false;
    fetch.since = state->digest;
  }
  return true;
}

TEST_CASE("a fetch ends with the pages of one entry, however the database changes meanwhile") {
  for (unsigned seed = 0; seed < 100; ++seed) {
    CAPTURE(seed);
    REQUIRE(follows(seed, false));
  }
  CHECK_FALSE(follows(0, true));
}

TEST_CASE("a fetch takes no page of another epoch") {
  const Result<PageState> state = fetch_pages(
      {.ask =
           [](const PageQuery&) {
             return PageReply{.epoch = 2, .page_count = 1, .pages = {{.number = 1, .bytes = "x"}}};
           },
       .epoch = 1,
       .checksum = nullptr,
       .put = nullptr});
  REQUIRE_FALSE(state);
  CHECK(state.error().reason == ErrorReason::database_replaced);
}

}  // namespace
}  // namespace quorate::mount
