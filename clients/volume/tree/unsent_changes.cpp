#include "clients/volume/tree/unsent_changes.hpp"

#include <algorithm>
#include <iterator>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

std::size_t full_block_cost() {
  return change_bytes(BlockRow{}) + kBlockBytes;
}

}  // namespace

bool UnsentChanges::has_bulk_of(InodeId inode) const {
  constexpr std::ptrdiff_t kBulkBlocks = 256L * 1024 / kBlockBytes;
  const auto last =
      std::ranges::next(blocks_.lower_bound({inode, 0}), kBulkBlocks - 1, blocks_.end());
  return last != blocks_.end() && last->inode == inode;
}

void UnsentChanges::note(InodeRow row) {
  if (row.mode == 0) forget_blocks({.inode = row.id});
  const auto [noted, is_new] = inodes_.try_emplace(row.id);
  if (!is_new) bytes_ -= change_bytes(noted->second);
  noted->second = std::move(row);
  bytes_ += change_bytes(noted->second);
}

void UnsentChanges::note(NameRow row) {
  if (names_.insert_or_assign({row.directory, row.name}, row.inode).second)
    bytes_ += change_bytes(Change(std::move(row)));
}

void UnsentChanges::note(BlockPlace place) {
  if (blocks_.insert(place).second) bytes_ += full_block_cost();
}

void UnsentChanges::note(const CutRow& cut) {
  forget_blocks(cut);
  if (!cuts_and_edits_.empty() && cuts_and_edits_.back() == Change(cut)) return;
  bytes_ += change_bytes(cuts_and_edits_.emplace_back(cut));
}

void UnsentChanges::note(EditRow edit) {
  auto* const last =
      cuts_and_edits_.empty() ? nullptr : std::get_if<EditRow>(&cuts_and_edits_.back());
  if (last != nullptr && last->place == edit.place &&
      last->script.size() + edit.script.size() <= kMaxScriptBytes) {
    last->script += edit.script;
    last->checksum = edit.checksum;
    bytes_ += edit.script.size();
    return;
  }
  ++edits_;
  bytes_ += change_bytes(cuts_and_edits_.emplace_back(std::move(edit)));
}

void UnsentChanges::forget_blocks(const CutRow& range) {
  const std::size_t before = blocks_.size();
  blocks_.erase(blocks_.lower_bound({range.inode, range.first}),
                blocks_.lower_bound({range.inode, range.end}));
  bytes_ -= (before - blocks_.size()) * full_block_cost();
}

OrObstacle<std::vector<Change>> UnsentChanges::take(TreeReplica& replica) {
  // A cut has dropped the whole blocks that were noted before it, and no edit builds on one.
  std::vector<Change> changes = cuts_and_edits_;
  std::vector<Change> removals;
  for (const auto& [id, row] : inodes_)
    (std::get<InodeRow>(row).mode == 0 ? removals : changes).push_back(row);
  UnsentChanges rest;
  for (const BlockPlace place : blocks_) {
    if (!obeys(VolumeRule::ship_one_instant) && place.inode != blocks_.begin()->inode) {
      rest.note(place);
      continue;
    }
    replica.blocks.forget_copy(place);
    const std::uint64_t start = start_of_block(place.number);
    const std::size_t size =
        std::min<std::uint64_t>(kBlockBytes, replica.inodes.at(place.inode).size - start);
    OrObstacle<std::string> bytes = replica.blocks.read(
        place.inode, start, replica.blocks.checksums().at(place) == 0 ? 0 : size);
    if (!bytes) return blocked_by(bytes);
    changes.emplace_back(BlockRow{place, std::move(*bytes)});
  }
  for (const auto& [key, inode] : names_)
    changes.emplace_back(NameRow{key.first, key.second, inode});
  std::ranges::move(removals, std::back_inserter(changes));
  *this = std::move(rest);
  return changes;
}

}  // namespace quorate::volume
