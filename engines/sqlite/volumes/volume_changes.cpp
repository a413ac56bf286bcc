#include "engines/sqlite/volumes/volume_changes.hpp"

#include <algorithm>
#include <optional>

#include "core/volumes/volume_bytes.hpp"
#include "engines/sqlite/volumes/volume_garbage.hpp"

namespace quorate::volume {
namespace {

std::optional<std::uint64_t> only_number(const SelectedRows& row) {
  return row ? std::optional(row.number(0)) : std::nullopt;
}

void store_volume_row(VolumeTables& tables, const VolumeState& state, const CutRow& cut) {
  detach_blocks(tables, cut, state.version);
  add_tombstone(tables, cut, state.version);
}

void store_volume_row(VolumeTables& tables, VolumeState& state, const BlockRow& block) {
  const auto [inode, number] = block.place;
  state.last_inode = std::max(state.last_inode, inode);
  const std::uint64_t checksum = block_checksum(block.bytes);
  const std::string_view bytes = checksum == 0 ? std::string_view() : block.bytes;
  const std::optional<std::uint64_t> content = only_number(
      tables.select("SELECT content FROM blocks WHERE inode = ? AND number = ?", inode, number));
  if (content) {
    tables.run("UPDATE contents SET bytes = ? WHERE id = ?", bytes, *content);
    tables.run("UPDATE blocks SET version = ?, checksum = ? WHERE inode = ? AND number = ?",
               state.version, checksum, inode, number);
    return;
  }
  tables.run("INSERT INTO contents (bytes) VALUES (?)", bytes);
  tables.run("INSERT INTO blocks VALUES (?, ?, ?, ?, ?)", inode, number, state.version, checksum,
             tables.inserted_id());
}

void store_volume_row(VolumeTables& tables, VolumeState& state, const InodeRow& inode) {
  state.last_inode = std::max(state.last_inode, inode.id);
  const std::optional<std::uint64_t> former_size =
      only_number(tables.select("SELECT size FROM inodes WHERE id = ?", inode.id));
  state.bytes -= former_size.value_or(0);
  if (inode.mode == 0) {
    if (former_size) --state.files;
    tables.run("DELETE FROM inodes WHERE id = ?", inode.id);
    detach_blocks(tables, {.inode = inode.id}, state.version);
    add_tombstone(tables, inode, state.version);
    return;
  }
  if (!former_size && inode.id != kRootInode) ++state.files;
  state.bytes += inode.size;
  Encoder attributes;
  put_attributes(attributes, inode.attributes);
  tables.run("REPLACE INTO inodes VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", inode.id,
             state.version, inode.mode, inode.user, inode.group, inode.size, inode.accessed_ns,
             inode.modified_ns, inode.changed_ns, inode.wal_commit_end, inode.target,
             attributes.take());
}

void store_volume_row(VolumeTables& tables, const VolumeState& state, const NameRow& row) {
  if (row.inode != 0) {
    tables.run("REPLACE INTO names VALUES (?, ?, ?, ?)", row.directory, row.name, state.version,
               row.inode);
    return;
  }
  tables.run("DELETE FROM names WHERE directory = ? AND name = ?", row.directory, row.name);
  add_tombstone(tables, row, state.version);
}

}  // namespace

void store_change(VolumeTables& tables, VolumeState& state, const Change& change) {
  ++state.version;
  std::visit([&](const auto& row) { store_volume_row(tables, state, row); }, change);
}

}  // namespace quorate::volume
