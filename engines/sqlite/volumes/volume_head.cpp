#include "engines/sqlite/volumes/volume_head.hpp"

#include <utility>

#include "engines/sqlite/pages/history/mount_notes.hpp"

namespace quorate::volume {

VolumeNotes read_volume_notes(pages::HistoryStore& store, const std::string& cluster_id) {
  return {.epoch = pages::stored_epoch(store, cluster_id), .owner = pages::stored_owner(store)};
}

VolumeHead read_volume_head(VolumeTables& tables, const VolumeNotes& notes) {
  // Versions are compared as signed numbers, and no volume gets this far.
  constexpr std::uint64_t kMaxVersion = 1ULL << 62;
  const SelectedRows row = tables.select(
      "SELECT version, horizon, last_inode, files, bytes, is_importing, epoch, owner, "
      "is_move_requested, last_commit FROM volume WHERE id = 1");
  if (!row) throw_invalid_rows();
  VolumeState state{.epoch = notes.epoch,
                    .version = row.number(0),
                    .horizon = row.number(1),
                    .last_inode = row.number(2),
                    .files = row.number(3),
                    .bytes = row.number(4),
                    .owner = notes.owner,
                    .is_importing = row.number<bool>(5)};
  if (state.version > kMaxVersion || state.horizon > state.version) throw_invalid_rows();
  if (row.number(6) != notes.epoch) return {.state = std::move(state)};
  std::optional<PageOwner> owner = decode_page_owner(row.bytes(7));
  if (!owner) throw_invalid_rows();
  state.owner = std::move(*owner);
  state.is_move_requested = row.number<bool>(8);
  return {.state = std::move(state), .last_commit = row.number(9)};
}

void write_volume_head(VolumeTables& tables, const VolumeHead& head) {
  const VolumeState& state = head.state;
  tables.run("REPLACE INTO volume VALUES (1, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", state.version,
             state.horizon, state.last_inode, state.files, state.bytes, state.is_importing,
             state.epoch, encode(state.owner), state.is_move_requested, head.last_commit);
}

}  // namespace quorate::volume
