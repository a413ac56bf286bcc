// Adapts the callback for any CallResponse to those that the parts of a node take.
#pragma once

#include <functional>
#include <utility>

#include "core/services/submission.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

using CallAnswer = std::move_only_function<void(Result<CallResponse>)>;

template <typename T>
auto answer_with(CallAnswer done) {
  return [done = std::move(done)](Result<T> result) mutable {
    if (!result) return done(fail(result));
    done(CallResponse(std::move(*result)));
  };
}

inline auto answer_with_index(CallAnswer done) {
  return [done = std::move(done)](Result<WriteReceipt> receipt) mutable {
    if (!receipt) return done(fail(receipt));
    done(IndexAnswer{receipt->index});
  };
}

// Returns the submission for a write that the node `from` has forwarded.
inline Submission forwarded_write(NodeId from, WriteCall call, RequestContext context,
                                  std::int64_t deadline_us, CallAnswer done) {
  call.transaction.forwarded = true;
  const std::size_t bytes = size_of(call.transaction);
  return {.kind = EntryKind::batch,
          .transaction = std::move(call.transaction),
          .since = call.since,
          .sent_after_us = call.sent_after_us,
          .place = call.place,
          .is_forwarded = true,
          .via = std::move(from),
          .is_of_client = true,
          .bytes = bytes,
          .deadline_us = deadline_us,
          .done = answer_with<WriteReceipt>(std::move(done)),
          .context = std::move(context)};
}

}  // namespace quorate
