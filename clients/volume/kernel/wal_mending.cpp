#include "clients/volume/kernel/wal_mending.hpp"

#include <cerrno>
#include <system_error>

#include "core/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Returns the first invalid one of so many frames, if it is blank and all of them are this WAL's.
// An invalid checksum that is not blank may be right for a page that is stored encrypted.
std::optional<std::uint64_t> first_frame_to_mend(const format::WalFile& wal, std::uint64_t frames) {
  std::optional<std::uint64_t> first;
  std::string before = wal.header_before(0);
  for (std::uint64_t frame = 0; frame < frames; ++frame) {
    std::string bytes = wal.frame(frame);
    if (format::field_at(bytes, 0) == 0) return std::nullopt;
    if (format::has_blank_checksum(bytes)) {
      first = first.value_or(frame);
    } else if (first ? !wal.has_salts(bytes) : !wal.is_valid(before, bytes)) {
      return std::nullopt;
    }
    before = std::move(bytes);
  }
  return format::has_commit_mark(before) ? first : std::nullopt;
}

OrErrno<void> mend_wal_in_tree(VolumeTree& tree, InodeId inode) {
  const auto write = [&](std::uint64_t offset, std::string_view bytes) -> OrErrno<void> {
    const OrErrno<std::size_t> written = tree.write(inode, offset, bytes);
    if (written == bytes.size()) return {};
    return std::unexpected(written ? ENOSPC : written.error());
  };
  const format::WalReader read = std::bind_front(&VolumeTree::read, &tree, inode);
  if (auto mended = mend_wal(read, write, tree.wal_commit_end(inode)); !mended) return mended;
  if (auto cleared = tree.write(inode, 0, {}, 0); !cleared) return std::unexpected(cleared.error());
  return {};
}

}  // namespace

OrErrno<void> mend_wal(const format::WalReader& read, const WalWriter& write,
                       std::uint64_t commit_end) {
  const OrErrno<std::string> header = read(0, format::kWalHeaderBytes);
  if (!header) return std::unexpected(header.error());
  const std::optional<format::WalFile> wal = format::WalFile::parse(*header, read);
  if (!wal || commit_end <= format::kWalHeaderBytes) return {};
  const format::WalLayout& layout = wal->layout();
  const std::uint64_t frames = layout.frame_at(commit_end);
  if (layout.offset_of(frames) != commit_end) return {};
  const std::optional<std::uint64_t> first = first_frame_to_mend(*wal, frames);
  if (wal->error() != 0) return std::unexpected(wal->error());
  if (!first) return {};
  std::string mended = wal->header_before(*first);
  std::string first_mended;
  for (std::uint64_t frame = *first; frame < frames; ++frame) {
    mended = format::valid_frame_header(wal->header(), mended, wal->frame(frame));
    if (wal->error() != 0) return std::unexpected(wal->error());
    if (frame == *first) {
      first_mended = mended;
    } else if (auto written = write(layout.offset_of(frame), mended); !written) {
      return written;
    }
  }
  // It stays blank until now, so that another attempt would begin with it too.
  return write(layout.offset_of(*first), first_mended);
}

Result<void> mend_wals(VolumeTree& tree) {
  if (!obeys(VolumeRule::mend_wal)) return {};
  for (const InodeId inode : tree.wal_files()) {
    const std::optional<FileName> name = tree.name_of(inode);
    if (!name || !tree.find(name->directory, format::database_of_wal(name->name))) continue;
    if (const OrErrno<void> mended = mend_wal_in_tree(tree, inode); !mended) {
      return fail(ErrorCode::io_error,
                  "Cannot mend the checksums of " + name->name +
                      " in the cache: " + std::generic_category().message(mended.error()) + ".");
    }
  }
  return {};
}

}  // namespace quorate::volume
