#include "clients/volume/tree/cached_blocks.hpp"

#include <algorithm>
#include <cstring>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Converts errno after a call that has changed nothing.
std::unexpected<Obstacle> cache_obstacle(InodeId inode) {
  const int error = errno;
  if (error == ENOSPC || error == EDQUOT) return lack_space(kCacheDiskIsFull);
  return std::unexpected(
      Obstacle{.kind = error == EFBIG ? Obstacle::Kind::refusal : Obstacle::Kind::cache_fault,
               .error = error,
               .place = {inode, 0}});
}

// Returns how much it wrote. If that is not all, errno says why.
std::size_t write_while_possible(const File& file, std::uint64_t offset, std::string_view bytes) {
  std::size_t written = 0;
  while (written < bytes.size()) {
    const ssize_t count = ::pwrite(file.descriptor(), bytes.data() + written,
                                   bytes.size() - written, static_cast<off_t>(offset + written));
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) break;
    written += static_cast<std::size_t>(count);
  }
  return written;
}

// An error counts as the largest size.
std::uint64_t cached_length(const File& file) {
  return static_cast<std::uint64_t>(::lseek(file.descriptor(), 0, SEEK_END));
}

std::string_view nth_block(std::string_view blocks, std::uint32_t index) {
  return blocks.substr(start_of_block(index), kBlockBytes);
}

}  // namespace

OrObstacle<std::string> CachedBlocks::read_blocks(InodeId inode, std::uint32_t first,
                                                  std::uint32_t end) {
  const std::size_t size = start_of_block(end - first);
  if (checksums_.next_in(inode, first).value_or(end) >= end) return std::string(size, '\0');
  std::string bytes;
  const File* const file = files_.open(inode);
  if (file == nullptr || !read_at(*file, start_of_block(first), size, bytes)) bytes.clear();
  bytes.resize(size);
  for (std::uint32_t index = 0; index < end - first; ++index) {
    const BlockPlace place{inode, first + index};
    const std::uint64_t expected = checksums_.at(place);
    if (expected == 0) {
      std::memset(bytes.data() + start_of_block(index), 0, kBlockBytes);
    } else if (block_checksum(nth_block(bytes, index)) != expected &&
               obeys(VolumeRule::check_cached_blocks)) {
      // A copy would hide the damage from the repair, and this read would be repeated for ever.
      forget_copy(place);
      return std::unexpected(Obstacle{.kind = Obstacle::Kind::damage, .place = place});
    }
  }
  return bytes;
}

OrObstacle<std::string> CachedBlocks::read(InodeId inode, std::uint64_t offset, std::size_t size) {
  std::string copied;
  for (BlockPlace place{inode, block_of_offset(offset)};; ++place.number) {
    const RecentBlocks::Copy& copy = recent_.slot_of(place);
    if (!copy.is_of(place, checksums_.at(place))) break;
    copied.append(copy.bytes, (offset + copied.size()) % kBlockBytes, size - copied.size());
    if (copied.size() == size) return copied;
  }
  OrObstacle<std::string> bytes =
      read_blocks(inode, block_of_offset(offset), blocks_up_to(offset + size));
  if (bytes) bytes->erase(0, offset % kBlockBytes).resize(size);
  return bytes;
}

OrObstacle<std::size_t> CachedBlocks::write(InodeId inode, std::uint64_t offset,
                                            std::string_view bytes) {
  // A short write can end in any of the blocks, whose new checksum then covers old bytes.
  const std::uint32_t first = block_of_offset(offset);
  for (BlockPlace place{inode, first}; place.number < blocks_up_to(offset + bytes.size());
       ++place.number) {
    RecentBlocks::Copy& copy = recent_.slot_of(place);
    if (copy.is_of(place, checksums_.at(place))) continue;
    OrObstacle<std::string> former = read_blocks(inode, place.number, place.number + 1);
    if (!former) return blocked_by(former);
    copy = {.place = place, .bytes = std::move(*former)};
  }
  const File* const file = files_.open(inode);
  const SteadyTime began = SteadyTime::clock::now();
  const std::size_t written = file == nullptr ? 0 : write_while_possible(*file, offset, bytes);
  if (written == 0) return cache_obstacle(inode);
  files_.pace().note_write(written, SteadyTime::clock::now() - began);
  for (std::size_t done = 0; done < written;) {
    RecentBlocks::Copy& copy = recent_.slot_of({inode, block_of_offset(offset + done)});
    const std::size_t at = (offset + done) % kBlockBytes;
    done += bytes.copy(&copy.bytes[at], std::min(kBlockBytes - at, written - done), done);
    copy.checksum = block_checksum(copy.bytes);
    checksums_.set(copy.place, copy.checksum);
  }
  return written;
}

OrObstacle<void> CachedBlocks::zero(InodeId inode, std::uint64_t offset, std::uint64_t end) {
  std::vector<BlockRow> edges;
  for (const std::uint64_t edge : {offset, end}) {
    if (edge % kBlockBytes == 0) continue;
    const std::uint32_t number = block_of_offset(edge);
    OrObstacle<std::string> bytes = read_blocks(inode, number, number + 1);
    if (!bytes) return blocked_by(bytes);
    const std::uint64_t from = std::max(offset, start_of_block(number));
    std::memset(bytes->data() + from % kBlockBytes, 0,
                std::min(end, start_of_block(number + 1)) - from);
    edges.push_back({{inode, number}, std::move(*bytes)});
  }
  if (const auto zeroed = zero_in_file(inode, offset, end); !zeroed) return zeroed;
  checksums_.clear({inode, blocks_up_to(offset), block_of_offset(end)});
  for (const BlockRow& edge : edges) adopt(edge.place, edge.bytes);
  return {};
}

OrObstacle<void> CachedBlocks::zero_in_file(InodeId inode, std::uint64_t offset,
                                            std::uint64_t end) {
  const File* const file = files_.open(inode);
  if (file == nullptr) return cache_obstacle(inode);
  const std::uint64_t length = cached_length(*file);
  if (offset >= length) return {};
  if (end >= length) {
    if (::ftruncate(file->descriptor(), static_cast<off_t>(offset)) == 0) return {};
    return cache_obstacle(inode);
  }
  if (::fallocate(file->descriptor(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                  static_cast<off_t>(offset), static_cast<off_t>(end - offset)) == 0)
    return {};
  // Not every file system has holes. If this stops halfway, reads notice the damage.
  for (auto number = checksums_.next_in(inode, block_of_offset(offset));
       number && start_of_block(*number) < end; number = checksums_.next_in(inode, *number + 1)) {
    const std::uint64_t from = std::max(offset, start_of_block(*number));
    const std::string zeros(std::min(end, start_of_block(*number + 1)) - from, '\0');
    if (write_while_possible(*file, from, zeros) < zeros.size()) return cache_obstacle(inode);
  }
  return {};
}

void CachedBlocks::remove(InodeId inode) {
  checksums_.clear({.inode = inode});
  files_.remove(inode);
}

Result<void> CachedBlocks::replace(const BlockRow& block) {
  const auto [inode, number] = block.place;
  if (block.bytes.empty()) return cut({inode, number, number + 1});
  const File* const file = files_.open(inode);
  if (file == nullptr) return fail(error_of(cache_obstacle(inode).error()));
  const std::uint64_t start = start_of_block(number);
  std::string bytes = block.bytes;
  if (bytes.size() < kBlockBytes)
    bytes.resize(
        std::clamp<std::uint64_t>(cached_length(*file), start + bytes.size(), start + kBlockBytes) -
        start);
  if (write_while_possible(*file, start, bytes) < bytes.size())
    return fail(error_of(cache_obstacle(inode).error()));
  adopt(block.place, block.bytes);
  return {};
}

Result<void> CachedBlocks::cut(const CutRow& row) {
  if (checksums_.next_in(row.inode, row.first).value_or(row.end) >= row.end) return {};
  const OrObstacle<void> zeroed =
      zero(row.inode, start_of_block(row.first), std::min(start_of_block(row.end), kMaxFileBytes));
  if (!zeroed) return fail(error_of(zeroed.error()));
  if (checksums_.count(row.inode) == 0) files_.remove(row.inode);
  return {};
}

Error CachedBlocks::error_of(const Obstacle& obstacle) const {
  const std::string path = files_.path_of(obstacle.place.inode).string();
  if (obstacle.kind == Obstacle::Kind::damage) {
    return {ErrorCode::corrupt,
            "The cache is damaged: " + path +
                " has lost bytes that the cluster does not have. All that was committed is intact. "
                "Check the cache's disk, and start again."};
  }
  if (obstacle.error == ENOSPC) {
    return {ErrorCode::disk_full,
            "The disk of the cache " + directory().parent_path().string() +
                " is full. Free some space, or name another directory with --cache."};
  }
  return {ErrorCode::io_error,
          "Cannot write the cache file " + path + ": " + std::strerror(obstacle.error) + "."};
}

}  // namespace quorate::volume
