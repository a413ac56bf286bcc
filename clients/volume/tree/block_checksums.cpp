#include "clients/volume/tree/block_checksums.hpp"

namespace quorate::volume {

std::uint64_t BlockChecksums::at(BlockPlace place) const {
  const auto found = groups_.find(group_of(place));
  const std::size_t index = place.number % kGroupBlocks;
  return found != groups_.end() && index < found->second.size() ? found->second[index] : 0;
}

void BlockChecksums::set(BlockPlace place, std::uint64_t checksum) {
  const auto found = groups_.try_emplace(group_of(place)).first;
  std::vector<std::uint64_t>& group = found->second;
  const std::size_t index = place.number % kGroupBlocks;
  if (group.size() <= index) group.resize(index + 1);
  if (group[index] == 0 && checksum != 0) ++counts_[place.inode];
  if (group[index] != 0 && checksum == 0) {
    if (--counts_[place.inode] == 0) counts_.erase(place.inode);
  }
  group[index] = checksum;
  while (!group.empty() && group.back() == 0) group.pop_back();
  if (group.empty()) groups_.erase(found);
}

void BlockChecksums::clear(const CutRow& cut) {
  for (auto number = next_in(cut.inode, cut.first); number && *number < cut.end;
       number = next_in(cut.inode, *number))
    set({cut.inode, *number}, 0);
}

std::optional<BlockPlace> BlockChecksums::next(BlockPlace from) const {
  for (auto found = groups_.lower_bound(group_of(from)); found != groups_.end(); ++found) {
    const auto& [first, group] = *found;
    for (std::uint32_t index = first < from ? from.number - first.number : 0; index < group.size();
         ++index) {
      if (group[index] != 0) return BlockPlace{first.inode, first.number + index};
    }
  }
  return std::nullopt;
}

std::optional<std::uint32_t> BlockChecksums::next_in(InodeId inode, std::uint32_t from) const {
  const std::optional<BlockPlace> place = next({inode, from});
  if (!place || place->inode != inode) return std::nullopt;
  return place->number;
}

std::uint32_t BlockChecksums::count(InodeId inode) const {
  const auto found = counts_.find(inode);
  return found == counts_.end() ? 0 : found->second;
}

}  // namespace quorate::volume
