// Reads pages, their checksums, and which of them have changed. The request travels as a Query and
// the reply as a QueryResult, so consistency and forwarding work as for any read. It requires the
// permission to read all tables.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/pages/page_list.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

inline constexpr std::uint32_t kMostChecksumsInReply = 131'072;
inline constexpr std::uint32_t kMostWantedPages = 4'096;

struct PageQuery {
  // The digest of an earlier reply. Asks which pages have changed since.
  std::optional<std::uint64_t> since = {};
  // Asks for the checksums from this page on; 0 for none.
  std::uint32_t checksums_from = 0;
  std::vector<std::uint32_t> wanted = {};
};

// All of it is as of one entry.
struct PageReply {
  // Changes when the database is restored, or continues in another cluster.
  std::uint64_t epoch = 0;
  // The sum of all pages' checksums.
  std::uint64_t digest = 0;
  std::uint32_t page_bytes = 0;
  std::uint32_t page_count = 0;
  // In ascending order. nullopt if the node does not remember that far, or was not asked.
  std::optional<std::vector<std::uint32_t>> changed = {};
  std::vector<std::uint64_t> checksums = {};
  // The wanted pages that exist and then the changed ones, as many as fit.
  std::vector<NumberedPage> pages = {};
};

std::string encode(const PageQuery& query);
std::string encode(const PageReply& reply);
// Error: malformed_request.
Result<PageQuery> decode_page_query(std::string_view bytes);
// Error: io_error.
Result<PageReply> decode_page_reply(std::string_view bytes);

Query to_query(const PageQuery& query);
// Error: malformed_request, for a query that to_query() does not make.
Result<PageQuery> page_query_in(const Query& query);

QueryResult to_rows(const PageReply& reply, std::uint64_t index);
// Returns the encoded reply. Error: internal, for rows that to_rows() does not make.
Result<std::string> page_reply_in(QueryResult result);

}  // namespace quorate
