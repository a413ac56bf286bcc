// The id of an undo tells which transaction it has reversed, so that the history shows which rows
// it has put back. It looks like any other id: 64 bits are random, and they mask the other 64,
// which are 24 zeros and the tag of that transaction.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/digest.hpp"

namespace quorate {

inline constexpr std::uint64_t kTransactionTags = std::uint64_t{1} << 40U;

inline std::int64_t transaction_tag(std::string_view id) {
  return static_cast<std::int64_t>(digest_of(id).low % kTransactionTags);
}

inline std::uint64_t undo_id_mask(std::uint64_t random) {
  return digest_of(std::to_string(random)).low;
}

inline std::string make_undo_id(std::string_view undone_id, std::uint64_t random) {
  const auto tag = static_cast<std::uint64_t>(transaction_tag(undone_id));
  return to_string(Digest{.high = random, .low = tag ^ undo_id_mask(random)});
}

// Returns the tag of the transaction that this one has reversed; nullopt if it is not an undo.
inline std::optional<std::int64_t> undone_tag_in(std::string_view id) {
  const Digest parts = parse_digest(id);
  const std::uint64_t tag = parts.low ^ undo_id_mask(parts.high);
  if (tag >= kTransactionTags) return std::nullopt;
  return static_cast<std::int64_t>(tag);
}

}  // namespace quorate
