// A live query, and one of its results as the event that all of its subscribers get.
#pragma once

#include <cstdint>
#include <memory>

#include "base/util/digest.hpp"
#include "core/data/answers.hpp"
#include "server/api/query/query_json.hpp"
#include "server/history/feeds/outgoing_text.hpp"

namespace quorate {

// Everything that a result depends on, except the data.
struct LiveDefinition {
  QueryRequest request;
  IntegerStyle integers = IntegerStyle::number;
  SharedValue<Rights> rights = {};
};

// Equal for definitions that can share their runs.
Digest key_of(const LiveDefinition& definition);

// Its text has the framing of Server-Sent Events.
struct LiveResult : SharedText {
  using SharedText::SharedText;

  // Of the columns and rows, but not of the index.
  Digest digest;
  std::uint64_t index = 0;
};

// The result counts in `memory`, which must outlive it. Errors: malformed_request (columns that do
// not fit into objects), result_too_large (it takes more than a quarter of the memory).
Result<std::shared_ptr<const LiveResult>> make_live_result(const LiveDefinition& definition,
                                                           const QueryResponse& response,
                                                           SubscriberMemory& memory);

}  // namespace quorate
