// Helpers shared by several handlers.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "base/json/json_writer.hpp"
#include "base/util/error.hpp"
#include "core/coordinator/database.hpp"
#include "protocol/sql/query.hpp"
#include "protocol/sql/transaction.hpp"
#include "server/access/authenticator.hpp"
#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

// Holds one of `limit` slots for concurrent requests of a kind, and frees it when destroyed.
class RequestSlot {
 public:
  RequestSlot(std::atomic<std::size_t>& taken, std::size_t limit) {
    std::size_t count = taken;
    while (count < limit && taken_ == nullptr) {
      if (taken.compare_exchange_weak(count, count + 1)) taken_ = &taken;
    }
  }
  RequestSlot(RequestSlot&& other) noexcept : taken_(std::exchange(other.taken_, nullptr)) {}
  RequestSlot& operator=(RequestSlot&&) = delete;
  ~RequestSlot() {
    if (taken_ != nullptr) --*taken_;
  }
  // Returns false if no slot was free; the request must then be rejected.
  bool is_acquired() const { return taken_ != nullptr; }

 private:
  std::atomic<std::size_t>* taken_ = nullptr;
};

inline Deadline deadline_after(std::chrono::milliseconds timeout) {
  return std::chrono::steady_clock::now() + timeout;
}

// Returns the options of a call for this request, with the default timeout.
inline WriteOptions default_options(const CoreLimits& limits, const HttpRequest& request) {
  return {.deadline = deadline_after(limits.default_timeout), .context = request.context};
}

// Like read_json(), but lets other connections run while it parses a large body. The body must
// outlive the coroutine.
boost::asio::awaitable<Result<JsonValue>> read_body(std::string_view body, JsonLimits limits,
                                                    JsonRowsMember rows = {});

// Returns malformed_request if the URL has any other query parameter, so that misspelled names do
// not go unnoticed.
Result<void> check_query_parameters(const HttpRequest& request,
                                    std::initializer_list<std::string_view> known);

// Tells a query that ran out of its client's timeout_ms from one that is too slow for the server.
// Only the former may succeed if it is retried. Must be created when the query begins.
class QueryTimeout {
 public:
  QueryTimeout(const CoreLimits& limits, Deadline deadline);
  // Returns what the client is told about an error of the query.
  Error explain(Error error) const;

 private:
  Deadline deadline_;
  bool is_hurried_;
};

// Runs a query, at once if it is certain to be fast. The options' deadline and client apply to it.
boost::asio::awaitable<Result<QueryResponse>> query_database(const DatabaseAccess& access,
                                                             Query query, ReadOptions options);

boost::asio::awaitable<Result<WriteReceipt>> write_transaction(Database& database,
                                                               Transaction transaction,
                                                               WriteOptions options);

// See Cluster::status().
boost::asio::awaitable<Result<ClusterStatus>> read_status(Cluster& cluster, WriteOptions options);

// For SharedSlots: the user or, without one, the address. A backend may serve many tenants, so it
// is another client in each database.
std::string client_name(const HttpRequest& request);

// Returns malformed_request if the transaction asks for a weaker mode than the cluster's.
Result<void> check_mode(const Cluster& cluster, const Transaction& transaction);

// Finds out again whether the client may send this request. For changes that take effect long after
// it was admitted. Error: not_permitted.
boost::asio::awaitable<Result<void>> check_still_permitted(Authenticator& authenticator,
                                                           const HttpRequest& request);

// Returns the 426 response for an HTTP/1.0 client whose request needs a streamed response.
HttpResponse needs_http_1_1(const HttpRequest& request, std::string_view detail);

// Decodes ?integers=string or ?integers=number. The default is number.
Result<IntegerStyle> integer_style(const HttpRequest& request);

}  // namespace quorate
