#include "clients/volume/tree/write_edits.hpp"

#include <utility>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Without a hint, the nodes will probably store both the edit and the block.
constexpr std::size_t kMaxUnhintedScriptBytes = kBlockBytes / 4;
// Fewer bytes are not worth reading a source for.
constexpr std::size_t kMinComparedBytes = 64;

}  // namespace

WriteEdits::WriteEdits(OwnedTree& tree, FilePosition target, std::string_view bytes,
                       const WriteHints& hints)
    : tree_(tree),
      inode_(target.inode),
      range_{.begin = target.offset, .end = target.offset + bytes.size()},
      bytes_(bytes) {
  if (hints.empty() && bytes.size() > 2 * kBlockBytes) return;
  for (std::uint32_t number = block_of_offset(range_.begin); number < blocks_up_to(range_.end);
       ++number) {
    const BlockPlace place{inode_, number};
    if (!is_sent(place) || (hints.empty() && tree_.blocks().checksums().at(place) == 0)) continue;
    std::string script =
        script_for(range_.within({start_of_block(number), start_of_block(number + 1)}), hints);
    if (script.size() <= (hints.empty() ? kMaxUnhintedScriptBytes : kBlockBytes * 3 / 2))
      scripts_.emplace(number, std::move(script));
  }
}

void WriteEdits::note(std::size_t written) {
  if (written < bytes_.size()) scripts_.clear();
  for (std::uint32_t number = block_of_offset(range_.begin);
       number < blocks_up_to(range_.begin + written); ++number) {
    const BlockPlace place{inode_, number};
    if (const auto script = scripts_.extract(number)) {
      tree_.unsent().note(EditRow{.place = place,
                                  .checksum = tree_.blocks().checksums().at(place),
                                  .script = std::move(script.mapped())});
    } else {
      tree_.unsent().note(place);
    }
  }
}

bool WriteEdits::is_sent(BlockPlace place) const {
  const TreeInode* const inode = tree_.inodes().find(place.inode);
  return inode != nullptr && inode->is_replicated && inode->stagings == 0 &&
         (!tree_.unsent().has_whole(place) || !obeys(VolumeRule::edit_only_sent_blocks));
}

SpliceSource WriteEdits::read_source(FilePosition from, std::size_t size) const {
  if (size < kMinComparedBytes || from.offset > kMaxFileBytes - size ||
      !is_sent({from.inode, block_of_offset(from.offset)}) ||
      !is_sent({from.inode, block_of_offset(from.offset + size - 1)}))
    return {};
  OrObstacle<std::string> bytes = tree_.blocks().read(from.inode, from.offset, size);
  if (!bytes) return {};
  return {.position = from, .bytes = std::move(*bytes)};
}

void WriteEdits::add_splice(std::string& script, ByteRange range, FilePosition from) const {
  if (range.empty()) return;
  // Earlier splices of this write would have changed such a source.
  if (from.inode == inode_ && !range_.within({from.offset, from.offset + range.size()}).empty())
    from.offset = range.begin;
  append_splice(script, range.begin % kBlockBytes,
                bytes_.substr(range.begin - range_.begin, range.size()),
                read_source(from, range.size()));
}

std::string WriteEdits::script_for(ByteRange range, const WriteHints& hints) const {
  std::string script;
  for (const WriteHint& hint : hints) {
    const ByteRange part = hint.range.within(range);
    if (part.empty()) continue;
    add_splice(script, {range.begin, part.begin}, {inode_, range.begin});
    add_splice(script, part,
               {hint.source.inode, hint.source.offset + (part.begin - hint.range.begin)});
    range.begin = part.end;
  }
  add_splice(script, range, {inode_, range.begin});
  return script;
}

}  // namespace quorate::volume
