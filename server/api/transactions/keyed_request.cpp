#include "server/api/transactions/keyed_request.hpp"

#include "base/util/digest.hpp"
#include "server/api/idempotency_header.hpp"

namespace quorate {
namespace {

bool is_failure_of_node(ErrorCode code) {
  switch (code) {
    case ErrorCode::no_leader:
    case ErrorCode::node_unavailable:
    case ErrorCode::deadline_exceeded:
    case ErrorCode::leadership_lost:
    case ErrorCode::stale_read:
    case ErrorCode::quarantined:
    case ErrorCode::shutting_down: return true;
    default: return false;
  }
}

}  // namespace

Result<KeyedRequest> KeyedRequest::of(const HttpRequest& request) {
  const Result<std::optional<std::string>> sent = idempotency_key_of(request);
  if (!sent) return fail(sent);
  KeyedRequest keyed;
  keyed.is_of_http_ = true;
  if (const std::optional<std::string>& key = *sent)
    keyed.key_ = request.context.account() + '\n' + *key;
  return keyed;
}

void KeyedRequest::go_to_next_request() {
  ++request_;
  step_ = 0;
}

std::optional<std::string> KeyedRequest::transaction_id() const {
  if (!has_key()) return std::nullopt;
  return to_string(chain(digest_of(key_), {.high = request_, .low = step_}));
}

void KeyedRequest::note(const Error& error) {
  if (interruption_) return;
  // Another database may have the name by now, and then the whole request is for that one.
  const bool is_gone = is_of_http_ && error.reason == ErrorReason::unknown_database;
  if (is_gone || (has_key() && is_failure_of_node(error.code))) interruption_ = error;
}

}  // namespace quorate
