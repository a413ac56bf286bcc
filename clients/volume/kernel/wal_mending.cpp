#include "clients/volume/kernel/wal_mending.hpp"

#include <cerrno>
#include <system_error>

#include "engines/sqlite/format/wal_scanner.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Stands at the first frame that needs mending, if all frames up to a commit at `end` are accepted.
std::optional<format::WalScanner> first_frame_to_mend(const format::WalFile& wal,
                                                      std::uint64_t end) {
  std::optional<format::WalScanner> first;
  format::WalScanner scanner(wal);
  while (wal.layout().offset_of(scanner.frames()) < end) {
    if (!scanner.next(wal, end)) return std::nullopt;
    if (!first && scanner.needs_mending()) first = scanner;
  }
  const bool fits = wal.layout().offset_of(scanner.frames()) == end && scanner.commit_pages() != 0;
  return fits ? first : std::nullopt;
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
  if (!wal) return {};
  const std::optional<format::WalScanner> first = first_frame_to_mend(*wal, commit_end);
  if (wal->error() != 0) return std::unexpected(wal->error());
  if (!first) return {};
  const auto store = [&](const format::WalScanner& frame) {
    return write(wal->layout().offset_of(frame.frames() - 1), frame.valid_header());
  };
  for (format::WalScanner frame = *first; wal->layout().offset_of(frame.frames()) < commit_end;) {
    if (!frame.next(*wal, commit_end))
      return std::unexpected(wal->error() != 0 ? wal->error() : EIO);
    if (auto written = store(frame); !written) return written;
  }
  // It stays blank until now, so that another attempt would begin with it too.
  return store(*first);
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
