// What a plain database's state keeps for mounts, among its notes (history_commands.hpp).
//
// Everything here throws SQLite::Exception.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/digest.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"
#include "protocol/pages/page_step.hpp"

namespace quorate::pages {

// The index of the last restore, as text.
inline constexpr std::string_view kRestoreNote = "mount restore";

inline PageOwner stored_owner(HistoryStore& store) {
  const std::optional<std::string> note = store.note(kOwnerNote);
  std::optional<PageOwner> owner = note ? decode_page_owner(*note) : PageOwner();
  if (!owner) throw_damage("the state database has a damaged owner");
  return std::move(*owner);
}

// See PageReply::epoch.
inline std::uint64_t stored_epoch(HistoryStore& store, const std::string& cluster_id) {
  return digest_of(cluster_id + '\n' + store.note(kRestoreNote).value_or("")).low;
}

}  // namespace quorate::pages
