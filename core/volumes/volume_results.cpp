#include "core/volumes/volume_results.hpp"

#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate::volume {
namespace {

std::string_view first_blob_of(const std::vector<Value>& values) {
  const Blob* const blob = values.empty() ? nullptr : std::get_if<Blob>(&values.front());
  return blob == nullptr ? std::string_view() : blob->bytes;
}

}  // namespace

Query to_query(const VolumeRead& read) {
  const auto max_bytes = static_cast<std::int64_t>(read.max_bytes);
  return {.kind = QueryKind::volume,
          .sql = {},
          .parameters = {.positional = {Blob{encode(read.query)}, max_bytes}, .named = {}}};
}

Result<VolumeRead> volume_read_in(const Query& query) {
  const std::vector<Value>& values = query.parameters.positional;
  Result<VolumeQuery> asked = decode_volume_query(first_blob_of(values));
  if (!asked) return fail(asked);
  const auto* const max_bytes = std::get_if<std::int64_t>(&values.back());
  if (max_bytes == nullptr) return fail(ErrorCode::malformed_request, "The query has no limit.");
  return VolumeRead{.query = std::move(*asked),
                    .max_bytes = static_cast<std::uint64_t>(*max_bytes)};
}

QueryResult to_rows(const VolumeReply& reply, std::uint64_t index) {
  QueryResult result{.columns = {"volume"}, .types = {"BLOB"}, .rows = {}, .index = index};
  result.rows.emplace_back().emplace_back(Blob{encode(reply)});
  return result;
}

StatementResult to_result(const StepOutcome& outcome) {
  StatementResult result;
  result.columns = {"outcome"};
  result.types = {"BLOB"};
  result.rows.emplace_back().emplace_back(Blob{encode(outcome)});
  return result;
}

Result<StepOutcome> step_outcome_in(const TransactionResult& result) {
  const bool has_row = !result.statements.empty() && !result.statements.back().rows.empty();
  return decode_step_outcome(has_row ? first_blob_of(result.statements.back().rows.front()) : "");
}

Error not_a_volume(std::string message) {
  return {.code = ErrorCode::precondition_failed,
          .message = std::move(message),
          .reason = ErrorReason::not_a_volume};
}

}  // namespace quorate::volume
