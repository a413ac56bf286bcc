#include "server/door/sql/sql_entries.hpp"

#include <utility>

#include "core/wire/transaction_codec.hpp"

namespace quorate::door {
namespace {

constexpr std::uint8_t kVersionWithoutKeys = 1;
constexpr std::uint8_t kLastVersion = 3;
// Minimum encoded size of a transaction.
constexpr std::size_t kTransactionBytes = 25;

std::uint8_t get_version(Decoder& in) {
  const auto version = in.get<std::uint8_t>();
  if (version < kVersionWithoutKeys || version > kLastVersion) in.refuse();
  return version;
}

ConsistencyMode get_mode(Decoder& in) {
  return in.get_bool() ? ConsistencyMode::dual_write : ConsistencyMode::quorum;
}

Digest get_digest(Decoder& in) {
  return {in.get<std::uint64_t>(), in.get<std::uint64_t>()};
}

template <typename Decoded>
Result<Decoded> if_complete(const Decoder& in, Decoded decoded) {
  if (in.failed() || !in.at_end()) return fail(ErrorCode::corrupt, "its payload is damaged");
  return decoded;
}

}  // namespace

bool is_outdated(const Entry& entry) {
  const bool has_version = entry.kind == EntryKind::batch || entry.kind == EntryKind::mode ||
                           entry.kind == EntryKind::barrier || entry.kind == EntryKind::restore;
  return has_version && !entry.payload->empty() &&
         static_cast<std::uint8_t>(entry.payload->front()) <= kLastVersion;
}

Result<SqlBatch> decode_sql_batch(std::string_view payload) {
  Decoder in(payload);
  const std::uint8_t version = get_version(in);
  // The id of the batch.
  get_digest(in);
  SqlBatch batch;
  batch.mode = get_mode(in);
  batch.digest = get_digest(in);
  batch.transactions.resize(in.get_count(kTransactionBytes));
  for (auto& [transaction, clock_us, seed] : batch.transactions) {
    transaction.id = in.get_string();
    transaction.forwarded = in.get_bool();
    clock_us = in.get<std::int64_t>();
    seed = in.get<std::uint64_t>();
    transaction.statements = get_statements(in);
    if (version == kVersionWithoutKeys || !in.get_bool()) continue;
    transaction.key = IdempotencyKey{
        .key = in.get_string(), .request = get_digest(in), .keep_us = in.get<std::int64_t>()};
  }
  return if_complete(in, std::move(batch));
}

Result<ConsistencyMode> decode_mode_change(std::string_view payload) {
  Decoder in(payload);
  get_version(in);
  const ConsistencyMode mode = get_mode(in);
  return if_complete(in, mode);
}

Result<RestoreStep> decode_restore_step(std::string_view payload) {
  Decoder in(payload);
  get_version(in);
  RestoreStep step;
  step.offset = in.get<std::uint64_t>();
  step.bytes = in.get_string();
  step.is_end = in.get_bool();
  if (step.is_end) {
    step.token = get_digest(in);
    step.total_bytes = in.get<std::uint64_t>();
    step.digest = get_digest(in);
  }
  return if_complete(in, std::move(step));
}

}  // namespace quorate::door
