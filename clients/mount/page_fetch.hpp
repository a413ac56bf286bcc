// Fetches the pages in which a replica differs from the cluster's database, while that goes on
// changing. Blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "engines/sqlite/pages/layout/page_layout.hpp"
#include "protocol/pages/page_query.hpp"

namespace quorate::mount {

// The database as of one entry.
struct PageState {
  std::uint64_t epoch = 0;
  std::uint64_t digest = 0;
  std::uint32_t page_bytes = 0;
  PageNumber page_count = 0;
};

struct PageFetch {
  std::function<Result<PageReply>(const PageQuery&)> ask;
  std::uint64_t epoch = 0;
  // The digest of the replica, if the database has had it. Otherwise, all checksums are compared.
  std::optional<std::uint64_t> since = {};
  // These are fetched even if they seem to be the same.
  std::vector<PageNumber> doubtful = {};
  // Of the replica, with the pages that it has been given so far. 0 if it lacks the page.
  std::function<std::uint64_t(PageNumber)> checksum;
  // May get a page more than once, and pages beyond the final count.
  std::function<Result<void>(PageNumber, std::string_view)> put;
  std::function<void(std::uint64_t bytes_left)> on_progress = {};
};

// Returns the state that the replica has with those pages. Errors: those of `ask` and `put`;
// database_replaced; overloaded, if the database changes faster than it can be fetched.
Result<PageState> fetch_pages(const PageFetch& fetch);

std::unexpected<Error> database_was_replaced();

}  // namespace quorate::mount
