// Carries a volume's queries and outcomes between the server and the engine, as those of SQL.
#pragma once

#include "protocol/sql/query.hpp"
#include "protocol/volumes/volume_query.hpp"
#include "protocol/volumes/volume_step.hpp"

namespace quorate::volume {

struct VolumeRead {
  VolumeQuery query;
  // For the reply's state. Only the catalog has it.
  std::uint64_t max_bytes = 0;
};

Query to_query(const VolumeRead& read);
// Error: malformed_request.
Result<VolumeRead> volume_read_in(const Query& query);

// The result has the encoded reply, which page_reply_in() returns.
QueryResult to_rows(const VolumeReply& reply, std::uint64_t index);

StatementResult to_result(const StepOutcome& outcome);
// Error: io_error.
Result<StepOutcome> step_outcome_in(const TransactionResult& result);

// Returns precondition_failed with that reason.
Error not_a_volume(std::string message);

}  // namespace quorate::volume
