// Identifies the client request that a piece of work is done for. Its ids appear in the logs of
// every process involved.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include "base/util/shared_value.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

struct RequestContext {
  // From the X-Request-Id header.
  std::string id = {};
  // The W3C traceparent sent with the request; empty if there was none.
  std::string trace = {};
  // Set once the client no longer waits for the response. Only available in the process that the
  // client is connected to.
  std::shared_ptr<const std::atomic<bool>> is_abandoned = {};
  // The user who sent the request; empty if nobody has to log in. Everybody has idempotency keys of
  // their own.
  std::string user = {};
  // What the client may do with the data; nullopt for everything. Transactions and queries take
  // them along when they go to another process.
  SharedValue<Rights> rights = {};
  // nullopt if the rights do not depend on the accounts.
  SharedValue<Login> login = {};
  // Tells the user from earlier ones of that name.
  std::string account_mark = {};
  // Other clients' tokens may bring their users' permissions in `main` to this request's database.
  // Only in the process that the client is connected to.
  bool may_be_claimed = false;

  // Who owns idempotency keys and open transactions.
  std::string account() const { return user + account_mark; }
};

// Returns true for 1 to 128 visible ASCII characters.
bool is_request_id(std::string_view text);

// Returns true for a `traceparent` of W3C Trace Context, level 1, version 00:
// 00-TRACEID-PARENTID-FLAGS. Others must be ignored.
bool is_trace_parent(std::string_view text);
// Of a traceparent, the ids of the trace and of the caller's span.
std::string_view trace_id_of(std::string_view trace_parent);
std::string_view span_id_of(std::string_view trace_parent);
// Whether it asks everybody to record the trace. False if it is empty.
bool is_sampled(std::string_view trace_parent);

// Returns "ID trace TRACEID" for log lines. Leaves out invalid ids, because the context may come
// from another process.
std::string ids_of(const RequestContext& context);

}  // namespace quorate
