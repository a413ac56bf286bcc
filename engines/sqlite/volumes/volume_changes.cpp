#include "engines/sqlite/volumes/volume_changes.hpp"

#include <algorithm>
#include <optional>

#include "engines/sqlite/volumes/edit_log.hpp"
#include "engines/sqlite/volumes/stored_blocks.hpp"
#include "engines/sqlite/volumes/volume_garbage.hpp"
#include "protocol/volumes/volume_bytes.hpp"

namespace quorate::volume {
namespace {

struct ChangeStore {
  void operator()(const CutRow& cut);
  void operator()(const BlockRow& block);
  void operator()(const EditRow& edit);
  void operator()(const InodeRow& inode);
  void operator()(const NameRow& row);

  VolumeTables& tables;
  VolumeState& state;
  EditLog edits;
  // Of the blocks that are still to come.
  std::span<const std::uint64_t> checksums;
};

void ChangeStore::operator()(const CutRow& cut) {
  edits.vacate(cut);
  detach_blocks(tables, cut, state.version);
  add_tombstone(tables, cut, state.version);
}

void ChangeStore::operator()(const BlockRow& block) {
  const auto [inode, number] = block.place;
  state.last_inode = std::max(state.last_inode, inode);
  edits.vacate({.inode = inode, .first = number, .end = number + 1});
  store_block(tables, {.place = block.place, .checksum = checksums.front()}, block.bytes,
              state.version);
  checksums = checksums.subspan(1);
}

void ChangeStore::operator()(const EditRow& edit) {
  state.last_inode = std::max(state.last_inode, edit.place.inode);
  edits.add(edit, state.version);
}

void ChangeStore::operator()(const InodeRow& inode) {
  state.last_inode = std::max(state.last_inode, inode.id);
  const std::optional<std::uint64_t> former_size =
      tables.select("SELECT size FROM inodes WHERE id = ?", inode.id).only_number();
  state.bytes -= former_size.value_or(0);
  if (inode.mode == 0) {
    if (former_size) --state.files;
    tables.run("DELETE FROM inodes WHERE id = ?", inode.id);
    edits.vacate({.inode = inode.id});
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

void ChangeStore::operator()(const NameRow& row) {
  if (row.inode != 0) {
    tables.run("REPLACE INTO names VALUES (?, ?, ?, ?)", row.directory, row.name, state.version,
               row.inode);
    return;
  }
  tables.run("DELETE FROM names WHERE directory = ? AND name = ?", row.directory, row.name);
  add_tombstone(tables, row, state.version);
}

}  // namespace

std::vector<std::uint64_t> checksums_of_blocks(const std::vector<Change>& changes) {
  std::vector<std::uint64_t> checksums;
  for (const Change& change : changes) {
    if (const auto* const block = std::get_if<BlockRow>(&change))
      checksums.push_back(block_checksum(block->bytes));
  }
  return checksums;
}

void store_changes(VolumeTables& tables, ReplayCache& replays, VolumeState& state,
                   const std::vector<Change>& changes, std::span<const std::uint64_t> checksums) {
  ChangeStore store{
      .tables = tables, .state = state, .edits = {tables, replays}, .checksums = checksums};
  for (const Change& change : changes) {
    ++state.version;
    std::visit(store, change);
  }
  store.edits.finish();
}

}  // namespace quorate::volume
