#include "clients/volume/tree/file_contents.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

#include "clients/volume/tree/write_edits.hpp"

namespace quorate::volume {

OrObstacle<void> FileContents::check_type() const {
  if (S_ISREG(inode_.mode)) return {};
  return refuse_with(S_ISDIR(inode_.mode) ? EISDIR : EINVAL);
}

OrObstacle<void> FileContents::check_change(std::uint64_t offset, std::uint64_t size) const {
  if (const auto checked = check_type(); !checked) return checked;
  if (offset > kMaxFileBytes || size > kMaxFileBytes - offset) return refuse_with(EFBIG);
  if (!inode_.is_replicated) return {};
  if (!tree_.can_grow_by(std::max(offset + size, inode_.size) - inode_.size))
    return lack_space(kAtSizeLimit);
  if (!tree_.has_room_in(inode_.id))
    return blocked_by(tree_.unsent().has_bulk_of(inode_.id) ? Obstacle::Kind::bulk
                                                            : Obstacle::Kind::no_room);
  return {};
}

OrObstacle<std::string> FileContents::read(std::uint64_t offset, std::size_t size) {
  if (const auto checked = check_type(); !checked) return blocked_by(checked);
  if (offset >= inode_.size) return std::string();
  return tree_.blocks().read(inode_.id, offset,
                             std::min<std::uint64_t>(size, inode_.size - offset));
}

OrObstacle<std::size_t> FileContents::write(std::uint64_t offset, std::string_view bytes,
                                            std::optional<std::uint64_t> wal_commit_end,
                                            const WriteHints& hints) {
  if (const auto checked = check_change(offset, bytes.size()); !checked) return blocked_by(checked);
  OrObstacle<std::size_t> written = 0;
  if (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kMaxWriteBytes);
    WriteEdits edits(tree_, {.inode = inode_.id, .offset = offset}, part, hints);
    written = tree_.blocks().write(inode_.id, offset, part);
    if (!written) return written;
    tree_.set_size(inode_, std::max(inode_.size, offset + *written));
    if (inode_.is_replicated) edits.note(*written);
  }
  if (wal_commit_end && *written == bytes.size())
    tree_.inodes().set_wal_commit_end(inode_.id, *wal_commit_end);
  tree_.mark_modified(inode_);
  return written;
}

OrObstacle<void> FileContents::zero(std::uint64_t offset, std::uint64_t end) {
  if (offset >= inode_.size) return {};
  if (end >= inode_.size) end = kMaxFileBytes;
  const OrObstacle<void> zeroed = tree_.blocks().zero(inode_.id, offset, end);
  if (!zeroed || !inode_.is_replicated) return zeroed;
  CutRow cut{.inode = inode_.id, .first = blocks_up_to(offset)};
  if (end < kMaxFileBytes) cut.end = block_of_offset(end);
  if (cut.first < std::min(cut.end, blocks_up_to(inode_.size))) tree_.unsent().note(cut);
  for (const std::uint64_t edge : {offset, end}) {
    if (edge % kBlockBytes != 0) tree_.unsent().note(BlockPlace{inode_.id, block_of_offset(edge)});
  }
  return {};
}

OrObstacle<void> FileContents::resize(std::uint64_t size) {
  if (const auto checked = check_change(0, size); !checked) return checked;
  if (const auto zeroed = zero(size, kMaxFileBytes); !zeroed) return zeroed;
  if (size < tree_.inodes().wal_commit_end(inode_.id))
    tree_.inodes().set_wal_commit_end(inode_.id, 0);
  tree_.set_size(inode_, size);
  tree_.mark_modified(inode_);
  return {};
}

OrObstacle<void> FileContents::allocate(int mode, std::uint64_t offset, std::uint64_t size) {
  const bool keeps_size = (mode & FALLOC_FL_KEEP_SIZE) != 0;
  const int action = mode & ~FALLOC_FL_KEEP_SIZE;
  const bool zeroes =
      action == FALLOC_FL_ZERO_RANGE || (action == FALLOC_FL_PUNCH_HOLE && keeps_size);
  if (action != 0 && !zeroes) return refuse_with(EOPNOTSUPP);
  if (size == 0) return refuse_with(EINVAL);
  if (keeps_size) {
    offset = std::min(offset, inode_.size);
    size = std::min(size, inode_.size - offset);
  }
  if (const auto checked = check_change(offset, size); !checked) return checked;
  if (zeroes) {
    if (const auto zeroed = zero(offset, offset + size); !zeroed) return zeroed;
  }
  tree_.set_size(inode_, std::max(inode_.size, offset + size));
  tree_.mark_modified(inode_);
  return {};
}

OrObstacle<std::uint64_t> FileContents::seek(std::uint64_t offset, int whence) {
  if (whence != SEEK_DATA && whence != SEEK_HOLE) return refuse_with(EINVAL);
  if (offset >= inode_.size) return refuse_with(ENXIO);
  const BlockChecksums& checksums = tree_.blocks().checksums();
  std::optional<std::uint32_t> number = block_of_offset(offset);
  if (whence == SEEK_DATA) {
    number = checksums.next_in(inode_.id, *number);
    if (!number) return refuse_with(ENXIO);
  } else {
    while (checksums.at({inode_.id, *number}) != 0) ++*number;
  }
  return std::clamp(start_of_block(*number), offset, inode_.size);
}

}  // namespace quorate::volume
