// A request with an Idempotency-Key that may run several transactions, and that its sender may
// retry on any node. Each transaction gets its id from the key and from its place in the request.
// So a retry continues under the first attempt's write lock, and commits nothing twice.
//
// Without a key, it notices only that the database is gone. Runs on the connection's strand.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "base/util/error.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

class KeyedRequest {
 public:
  // Error: malformed_request, if the key is not valid.
  static Result<KeyedRequest> of(const HttpRequest& request);

  bool has_key() const { return !key_.empty(); }

  // A place is a request of a pipeline, and a step of that request.
  void go_to_next_request();
  void go_to_step(std::size_t step) { step_ = step; }
  std::size_t step() const { return step_; }
  // Returns the id of a transaction that begins at this place; nullopt without a key.
  std::optional<std::string> transaction_id() const;

  // Notes why a statement has failed.
  void note(const Error& error);
  // The first failure that another node might not have. Nothing more may run after it, not even a
  // rollback, and the whole request fails with it, so that a proxy retries.
  const std::optional<Error>& interruption() const { return interruption_; }

 private:
  // With its user; empty if there is none.
  std::string key_;
  std::size_t request_ = 0;
  std::size_t step_ = 0;
  // False for the messages of a WebSocket.
  bool is_of_http_ = false;
  std::optional<Error> interruption_;
};

}  // namespace quorate
