// Looks through the history from the newest transaction back, a page at a time.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/json/json_writer.hpp"
#include "core/history/history_block.hpp"
#include "core/history/history_query.hpp"
#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// What one transaction, or the part of it in one block, adds to a listing.
class TransactionSummary {
 public:
  TransactionSummary() = default;
  TransactionSummary(const TransactionSummary&) = delete;
  TransactionSummary& operator=(const TransactionSummary&) = delete;
  virtual ~TransactionSummary() = default;

  // Takes a commit, or a row or a definition that the client may see.
  virtual void add(HistoryBlockReader::Record record, HistoryBlockReader& reader) = 0;
  // Takes the summary of an earlier block of the same transaction, which is of the same class.
  virtual void prepend(TransactionSummary& earlier) = 0;
  // Appends its members, each after a comma. Returns false if the transaction is not to be listed.
  virtual bool append_members(std::string& out, IntegerStyle integers) const = 0;
};

struct Listing {
  // The member of the response that has the list.
  std::string_view name;
  // Must have a history. Empty: any table.
  std::string table;
  // Summaries then get only that table's records, and perhaps not those of other rows.
  std::optional<HistoryRowKey> row = {};
  bool has_restores = false;
  std::function<std::unique_ptr<TransactionSummary>()> summarize;
};

// Responds with {NAME:[...],"next_before":...,"index":...}, by the query parameters before, limit
// and integers. A page may be short, or even empty, without being the last. `access` and the
// request must outlive the coroutine.
boost::asio::awaitable<Result<HttpResponse>> list_backwards(const DatabaseAccess& access,
                                                            const HttpRequest& request,
                                                            Listing listing);

}  // namespace quorate
