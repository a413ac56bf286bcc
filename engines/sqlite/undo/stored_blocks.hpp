// Reads the history that the leader's node has stored, within the limits of the running command.
#pragma once

#include <cstddef>
#include <cstdint>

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

}  // namespace quorate
