// Reads the history that the leader's node has stored, within the limits of the running command.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/undo/undo_runner.hpp"

namespace quorate {

// Passes on the blocks from this place through that entry, until `visit` returns false.
template <typename Visit>
void for_each_block(const UndoContext& context, HistoryPlace from, std::uint64_t through,
                    const Visit& visit) {
  constexpr std::size_t kReadBytes = 256UL * 1024;
  RequestGuard& guard = context.connection.guard();
  for (bool has_more = true; has_more;) {
    const HistoryPage page = context.stored.read({.from = from, .max_bytes = kReadBytes}, through);
    for (const HistoryBlock& block : page.blocks) {
      if (guard.is_over_throttled()) throw ThrownError(*guard.refusal());
      if (!visit(block)) return;
      from = block.place.next();
    }
    has_more = page.has_more;
  }
}

// Passes on the kind and the reader of each record, from the transaction's first one to the newest
// one, until `visit` returns false.
template <typename Visit>
void for_each_record_from(const UndoContext& context, const UndoTarget& target,
                          const Visit& visit) {
  using Kind = HistoryBlockReader::Record;
  bool has_begun = false;
  const auto read_block = [&](const HistoryBlock& block) {
    HistoryBlockReader reader(block.bytes);
    for (Kind kind = reader.next(); kind != Kind::end && kind != Kind::malformed;
         kind = reader.next()) {
      has_begun |= kind == Kind::begin && reader.transaction().id == target.transaction_id;
      if (has_begun && !visit(kind, reader)) return false;
    }
    return true;
  };
  for_each_block(context, target.place, std::numeric_limits<std::uint64_t>::max(), read_block);
}

// The same from the transaction's commit on, without a way to stop.
template <typename Visit>
void for_each_later_record(const UndoContext& context, const UndoTarget& target,
                           const Visit& visit) {
  using Kind = HistoryBlockReader::Record;
  bool is_later = false;
  for_each_record_from(context, target, [&](Kind kind, HistoryBlockReader& reader) {
    is_later |= kind == Kind::commit;
    if (is_later) visit(kind, reader);
    return true;
  });
}

}  // namespace quorate
