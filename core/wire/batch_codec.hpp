// Encodes the payloads of log entries. The first byte is the version of the format; integers are
// little-endian and fixed-width, strings are length-prefixed. The input was written by Quorate and
// is protected by the log's checksums. Even so, malformed input can only make decoding fail,
// because every length is checked against the remaining bytes.
#pragma once

#include <string>
#include <string_view>

#include "core/wire/transport.hpp"

namespace quorate {

// A transaction whose outcome every node has to know, because it may be retried.
struct KnownTransaction {
  std::string id;
  // Another process forwarded it under this id.
  bool forwarded = false;
  std::optional<IdempotencyKey> key = {};
  TransactionResult result = {};
};

// The payload of EntryKind::batch: what transactions have changed, or a part of it. The parts of a
// batch are consecutive among the entries of their database, and the last one commits it. If
// another entry of that database or a new term comes before the last part, the batch has no effect.
struct BatchRecord {
  BatchId id;
  // Mode under which it is committed.
  ConsistencyMode mode = ConsistencyMode::quorum;
  std::uint32_t part = 0;
  bool is_last = true;
  // `changes` continues in the next part. Never set in the last part.
  bool is_cut = false;
  // The leader's clock for these transactions, from which the expiry of keys is derived.
  std::int64_t clock_us = 0;
  // Outcomes carried by this part. They may be spread over several parts.
  std::vector<KnownTransaction> transactions = {};
  // For EngineReplica::apply(). After decoding, it points into the payload.
  std::string_view changes = {};
  // Written by release 0.2: `changes` is in ClusterFormat::rows.
  bool has_rows = false;
};

// The error for an entry that only server/door can apply. A node gets a snapshot instead.
Error needs_rows();

// Whether the entry is a part of a batch, but not the last one.
bool is_unfinished_part(const Entry& entry);

std::string encode(const BatchRecord& record);
// Errors: corrupt, also for an entry of a later release.
Result<BatchRecord> decode_batch(std::string_view bytes);

// The payload of EntryKind::mode.
std::string encode_mode(ConsistencyMode mode);
Result<ConsistencyMode> decode_mode(std::string_view bytes);

// The payload of EntryKind::barrier.
struct BarrierRecord {
  std::uint64_t token = 0;
  NodeId requester;
};
std::string encode(const BarrierRecord& record);
Result<BarrierRecord> decode_barrier(std::string_view bytes);

// The payload of EntryKind::restore, with the leader's clock.
std::string encode(const RestoreRecord& record, std::int64_t clock_us);
Result<RestoreRecord> decode_restore(std::string_view bytes);
Result<std::int64_t> clock_of_restore(std::string_view bytes);

}  // namespace quorate
