#include "core/wire/batch_codec.hpp"

#include "core/wire/result_codec.hpp"

namespace quorate {
namespace {

// Up to version 3, batches contain SQL for every node to run.
constexpr std::uint8_t kVersion = 4;
// For batches of pages, and for the end of a base. All other entries have kVersion.
constexpr std::uint8_t kPagesVersion = 5;
// Stored in place of is_last if is_cut is set.
constexpr std::uint8_t kCut = 2;
// Minimum encoded size of a transaction.
constexpr std::size_t kTransactionBytes = 10;

Result<ConsistencyMode> to_mode(std::uint8_t value) {
  if (value > 1) return fail(ErrorCode::corrupt, "a log entry names an unknown consistency mode");
  return static_cast<ConsistencyMode>(value);
}

std::unexpected<Error> damaged() {
  return fail(ErrorCode::corrupt, "a log entry's payload is damaged");
}

Result<std::uint8_t> get_version(Decoder& in, std::uint8_t newest) {
  const auto version = in.get<std::uint8_t>();
  if (version < kVersion) return damaged();
  if (version <= newest) return version;
  return fail(ErrorCode::corrupt, "a log entry has format " + std::to_string(version) +
                                      ", which only a later release of Quorate can read. Upgrade "
                                      "this node");
}

void put(Encoder& out, const Digest& digest) {
  out.put(digest.high);
  out.put(digest.low);
}

Digest get_digest(Decoder& in) {
  const auto high = in.get<std::uint64_t>();
  return {high, in.get<std::uint64_t>()};
}

void put(Encoder& out, const std::optional<IdempotencyKey>& key) {
  out.put(static_cast<std::uint8_t>(key.has_value()));
  if (!key) return;
  out.put(std::string_view(key->key));
  put(out, key->request);
  out.put(key->keep_us);
}

std::optional<IdempotencyKey> get_key(Decoder& in) {
  if (!in.get_bool()) return std::nullopt;
  IdempotencyKey key{.key = in.get_string()};
  key.request = get_digest(in);
  key.keep_us = in.get<std::int64_t>();
  return key;
}

}  // namespace

Error needs_rows() {
  return {.code = ErrorCode::quarantined, .message = "The entry is of release 0.2."};
}

bool is_unfinished_part(const Entry& entry) {
  // After the version, the id, the mode and the number of the part.
  constexpr std::size_t kEndOffset = 22;
  return entry.kind == EntryKind::batch && entry.payload->size() > kEndOffset &&
         (*entry.payload)[kEndOffset] != 1;
}

std::string encode(const BatchRecord& record) {
  Encoder out;
  out.put(record.has_rows ? kVersion : kPagesVersion);
  out.put(record.id.high);
  out.put(record.id.low);
  out.put(static_cast<std::uint8_t>(record.mode));
  out.put(record.part);
  out.put(record.is_cut ? kCut : static_cast<std::uint8_t>(record.is_last));
  out.put(record.clock_us);
  out.put(static_cast<std::uint32_t>(record.transactions.size()));
  for (const KnownTransaction& transaction : record.transactions) {
    out.put(std::string_view(transaction.id));
    out.put(static_cast<std::uint8_t>(transaction.forwarded));
    put(out, transaction.key);
    put(out, transaction.result);
  }
  out.put(record.changes);
  return out.take();
}

Result<BatchRecord> decode_batch(std::string_view bytes) {
  Decoder in(bytes);
  const auto version = get_version(in, kPagesVersion);
  if (!version) return fail(version);
  BatchRecord record;
  record.has_rows = *version == kVersion;
  record.id = {in.get<std::uint64_t>(), in.get<std::uint64_t>()};
  const auto mode = to_mode(in.get<std::uint8_t>());
  if (!mode) return fail(mode);
  record.mode = *mode;
  record.part = in.get<std::uint32_t>();
  const auto end = in.get<std::uint8_t>();
  record.is_last = end == 1;
  record.is_cut = end == kCut;
  record.clock_us = in.get<std::int64_t>();
  record.transactions.resize(in.get_count(kTransactionBytes));
  for (KnownTransaction& transaction : record.transactions) {
    transaction.id = in.get_string();
    transaction.forwarded = in.get_bool();
    transaction.key = get_key(in);
    transaction.result = get_transaction_result(in);
  }
  record.changes = in.get_view();
  if (in.failed() || !in.at_end() || end > kCut) return damaged();
  return record;
}

std::string encode_mode(ConsistencyMode mode) {
  Encoder out;
  out.put(kVersion);
  out.put(static_cast<std::uint8_t>(mode));
  return out.take();
}

Result<ConsistencyMode> decode_mode(std::string_view bytes) {
  Decoder in(bytes);
  if (const auto version = get_version(in, kVersion); !version) return fail(version);
  const auto mode = in.get<std::uint8_t>();
  if (in.failed() || !in.at_end()) return damaged();
  return to_mode(mode);
}

std::string encode(const BarrierRecord& record) {
  Encoder out;
  out.put(kVersion);
  out.put(record.token);
  out.put(std::string_view(record.requester));
  return out.take();
}

Result<BarrierRecord> decode_barrier(std::string_view bytes) {
  Decoder in(bytes);
  if (const auto version = get_version(in, kVersion); !version) return fail(version);
  BarrierRecord record;
  record.token = in.get<std::uint64_t>();
  record.requester = in.get_string();
  // Logs of earlier versions have the requester's clock here.
  if (!in.at_end()) in.get<std::int64_t>();
  if (in.failed() || !in.at_end()) return damaged();
  return record;
}

Result<std::int64_t> clock_of_restore(std::string_view bytes) {
  Decoder in(bytes);
  if (const auto version = get_version(in, kPagesVersion); !version) return fail(version);
  const auto clock_us = in.get<std::int64_t>();
  if (in.failed()) return damaged();
  return clock_us;
}

std::string encode(const RestoreRecord& record, std::int64_t clock_us) {
  const bool ends_base = record.end && record.end->is_base;
  Encoder out;
  out.put(ends_base ? kPagesVersion : kVersion);
  out.put(clock_us);
  out.put(record.offset);
  out.put(std::string_view(record.bytes));
  out.put(static_cast<std::uint8_t>(record.end.has_value()));
  if (record.end) {
    put(out, record.end->token);
    out.put(record.end->total_bytes);
    put(out, record.end->digest);
  }
  if (ends_base) {
    out.put(static_cast<std::uint8_t>(record.end->is_switch));
    out.put(record.end->last_write);
  }
  return out.take();
}

Result<RestoreRecord> decode_restore(std::string_view bytes) {
  Decoder in(bytes);
  const auto version = get_version(in, kPagesVersion);
  if (!version) return fail(version);
  in.get<std::int64_t>();
  RestoreRecord record;
  record.offset = in.get<std::uint64_t>();
  record.bytes = in.get_string();
  if (in.get_bool()) {
    RestoreEnd& end = record.end.emplace();
    end.token = get_digest(in);
    end.total_bytes = in.get<std::uint64_t>();
    end.digest = get_digest(in);
    end.is_base = *version == kPagesVersion;
    if (end.is_base) {
      end.is_switch = in.get_bool();
      end.last_write = in.get<Index>();
    }
  }
  if (in.failed() || !in.at_end()) return damaged();
  return record;
}

}  // namespace quorate
