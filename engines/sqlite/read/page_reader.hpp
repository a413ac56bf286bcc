// Answers a mount's queries for pages, each as of one entry.
//
// Threads: one at a time. Everything here throws SQLite::Exception.
#pragma once

#include <memory>
#include <optional>

#include "engines/sqlite/pages/copy/pinned_copy.hpp"
#include "protocol/pages/page_query.hpp"

namespace quorate {

class PageReader {
 public:
  explicit PageReader(std::shared_ptr<pages::CommittedCopy> copy);

  // Error: node_unavailable, while the copy is in the middle of an entry.
  Result<QueryResult> read(const PageQuery& query);

 private:
  // A page that the reply will have, and its checksum.
  using Chosen = std::vector<std::pair<PageNumber, std::uint64_t>>;

  Chosen describe(const PageQuery& query, PageReply& reply);
  void read_chosen(const Chosen& chosen, const pages::PageLayout& layout, PageReply& reply);

  const std::shared_ptr<pages::CommittedCopy> copy_;
  // Both are set when first needed. A restore makes another CommittedCopy.
  std::optional<std::uint64_t> epoch_;
  std::optional<pages::PageFile> file_;
  std::string first_page_;
};

}  // namespace quorate
