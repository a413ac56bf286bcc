#include "core/wire/batch_codec.hpp"

#include <doctest/doctest.h>

#include <limits>

namespace quorate {
namespace {

BatchRecord sample() {
  TransactionResult result;
  result.statements.push_back(
      {.rows_affected = 3,
       .last_insert_id = -1,
       .columns = {"a", ""},
       .rows = {{Null{}, std::numeric_limits<std::int64_t>::min()}, {-0.0, Blob{"\xFF"}}}});
  return {.id = {.high = 1, .low = 2},
          .mode = ConsistencyMode::dual_write,
          .part = 7,
          .is_last = false,
          .clock_us = -5,
          .transactions = {{.id = "t1", .forwarded = true, .result = result},
                           {.id = "t2",
                            .key = IdempotencyKey{.key = "k", .request = {5, 6}, .keep_us = 7}}},
          .changes = "what has changed"};
}

TEST_CASE("a batch comes back as it went") {
  const BatchRecord record = sample();
  const std::string bytes = encode(record);
  const auto decoded = decode_batch(bytes);
  REQUIRE(decoded.has_value());
  CHECK(encode(*decoded) == bytes);
  CHECK(decoded->id == record.id);
  CHECK(decoded->mode == record.mode);
  CHECK(decoded->part == 7);
  CHECK_FALSE(decoded->is_last);
  CHECK(decoded->clock_us == -5);
  CHECK(decoded->changes == record.changes);
  REQUIRE(decoded->transactions.size() == 2);
  CHECK(decoded->transactions[0].forwarded);
  CHECK(decoded->transactions[0].result == record.transactions[0].result);
  CHECK(decoded->transactions[1].id == "t2");
  CHECK(decoded->transactions[1].key == record.transactions[1].key);
}

TEST_CASE("only pages and the end of a base have a version that release 0.2 cannot read") {
  const std::string rows = encode(BatchRecord{.has_rows = true});
  CHECK(rows.front() == 4);
  CHECK(decode_batch(rows)->has_rows);
  std::string pages = encode(BatchRecord{});
  CHECK(pages.front() == 5);
  CHECK_FALSE(decode_batch(pages)->has_rows);
  CHECK(encode_mode(ConsistencyMode::quorum).front() == 4);
  CHECK(encode(BarrierRecord{}).front() == 4);
  CHECK(encode(RestoreRecord{.bytes = "chunk"}, 0).front() == 4);
  CHECK_FALSE(decode_restore(encode({.end = RestoreEnd{.is_base = false}}, 0))->end->is_base);
  const std::string base =
      encode({.end = RestoreEnd{.is_base = true, .is_switch = true, .last_write = 7}}, 0);
  CHECK(base.front() == 5);
  const RestoreEnd end = decode_restore(base)->end.value();
  CHECK((end.is_base && end.is_switch && end.last_write == 7));
  pages.front() = 6;
  CHECK(decode_batch(pages).error().message.contains("later release"));
}

TEST_CASE("the pieces and the end of a restore come back as they went") {
  const RestoreRecord chunk{.offset = 7, .bytes = std::string("\0\xFF", 2)};
  auto decoded = decode_restore(encode(chunk, 8));
  REQUIRE(decoded.has_value());
  CHECK(decoded->offset == 7);
  CHECK(decoded->bytes == chunk.bytes);
  CHECK_FALSE(decoded->end.has_value());
  const std::string bytes =
      encode({.end = RestoreEnd{.token = {1, 2}, .total_bytes = 3, .digest = {4, 5}}}, 9);
  CHECK(clock_of_restore(bytes) == 9);
  decoded = decode_restore(bytes);
  REQUIRE(decoded.has_value());
  REQUIRE(decoded->end.has_value());
  CHECK(decoded->end->token == Digest{1, 2});
  CHECK(decoded->end->total_bytes == 3);
  CHECK(decoded->end->digest == Digest{4, 5});
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    CHECK_FALSE(decode_restore(std::string_view(bytes).substr(0, size)).has_value());
  }
}

TEST_CASE("no shortened or altered batch does more than fail") {
  const std::string bytes = encode(sample());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const auto decoded = decode_batch(std::string_view(bytes).substr(0, size));
    REQUIRE_FALSE(decoded.has_value());
    CHECK(decoded.error().code == ErrorCode::corrupt);
  }
  CHECK_FALSE(decode_batch(bytes + "x").has_value());
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string altered = bytes;
    altered[at] = static_cast<char>(altered[at] ^ 0xFF);
    // Sanitizers detect invalid memory accesses.
    (void)decode_batch(altered);
  }
}

TEST_CASE("modes and barriers come back as they went, and nothing else passes") {
  CHECK(*decode_mode(encode_mode(ConsistencyMode::dual_write)) == ConsistencyMode::dual_write);
  CHECK_FALSE(decode_mode("").has_value());
  CHECK_FALSE(decode_mode(std::string("\x01\x07", 2)).has_value());
  const std::string bytes = encode(BarrierRecord{.token = 5, .requester = "n1"});
  // Earlier versions wrote eight more bytes.
  CHECK(decode_barrier(bytes + std::string(8, 'x')).has_value());
  const auto barrier = decode_barrier(bytes);
  REQUIRE(barrier.has_value());
  CHECK(barrier->token == 5);
  CHECK(barrier->requester == "n1");
  CHECK_FALSE(decode_barrier("\x01").has_value());
}

}  // namespace
}  // namespace quorate
