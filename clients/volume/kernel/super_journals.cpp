#include "clients/volume/kernel/super_journals.hpp"

#include <algorithm>
#include <climits>
#include <ranges>
#include <system_error>

#include "base/util/whole_number.hpp"
#include "clients/volume/tree/super_journal_name.hpp"
#include "engines/sqlite/format/rollback_journal.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Its value is the inode of a JournalMark in decimal, a space, and the path.
constexpr const char* kMarkAttribute = "quorate.super-journal";
static_assert(std::string_view(kMarkAttribute).starts_with(kOwnAttributePrefix));
// After the path: its length, its checksum and the magic.
constexpr std::size_t kBytesAfterPath = 8 + format::kRollbackMagic.size();
constexpr std::size_t kMaxTrailerBytes = PATH_MAX + kBytesAfterPath;

struct JournalMark {
  InodeId journal = 0;
  // 0 if it is not in this volume.
  InodeId super_journal = 0;
  std::string path;
};

// Returns an empty text unless a journal with these last bytes names a super-journal.
std::string_view super_journal_path(std::string_view last_bytes) {
  if (last_bytes.size() < kBytesAfterPath || !last_bytes.ends_with(format::kRollbackMagic))
    return {};
  const std::size_t end = last_bytes.size() - kBytesAfterPath;
  const std::uint32_t length = format::field_at(last_bytes, end);
  if (length > std::min<std::size_t>(end, PATH_MAX)) return {};
  const std::string_view path = last_bytes.substr(end - length, length);
  return is_super_journal_name(path) ? path : std::string_view();
}

OrErrno<std::string> trailer_before(VolumeTree& tree, InodeId journal, std::uint64_t end) {
  const std::size_t size = std::min<std::uint64_t>(end, kMaxTrailerBytes);
  return tree.read(journal, end - size, size);
}

std::vector<JournalMark> find_marks(VolumeTree& tree) {
  std::vector<JournalMark> marks;
  for (const InodeId journal : tree.files_with_attribute(kMarkAttribute)) {
    const std::string value = tree.attribute(journal, kMarkAttribute).value_or("");
    const std::size_t space = value.find(' ');
    const std::optional<InodeId> inode = whole_number<InodeId>(value.substr(0, space));
    if (inode && space != std::string::npos)
      marks.push_back(
          {.journal = journal, .super_journal = *inode, .path = value.substr(space + 1)});
  }
  return marks;
}

// Without the magic at its end, a journal is rolled back wherever it is.
OrErrno<void> detach_journal(VolumeTree& tree, const JournalMark& mark) {
  if (mark.super_journal != 0 && !tree.name_of(mark.super_journal)) return {};
  const OrErrno<struct stat> status = tree.status(mark.journal);
  if (!status) return std::unexpected(status.error());
  const auto end = static_cast<std::uint64_t>(status->st_size);
  const OrErrno<std::string> trailer = trailer_before(tree, mark.journal, end);
  if (!trailer) return std::unexpected(trailer.error());
  // A journal that is kept between transactions has the mark of an earlier one.
  if (mark.path.empty() || super_journal_path(*trailer) != mark.path) return {};
  // One byte is enough, and cannot be written in part.
  const OrErrno<std::size_t> written = tree.write(mark.journal, end - 1, std::string(1, '\0'));
  if (!written) return std::unexpected(written.error());
  return {};
}

// The super-journal lists the paths of its journals. One outside the volume may still need it.
OrErrno<void> remove_super_journal(VolumeTree& tree, const JournalMark& mark) {
  const std::optional<FileName> name = tree.name_of(mark.super_journal);
  if (!name || !is_super_journal_name(name->name)) return {};
  const OrErrno<std::string> paths = tree.read(mark.super_journal, 0, kMaxWriteBytes);
  if (!paths) return std::unexpected(paths.error());
  const std::string directory = mark.path.substr(0, mark.path.rfind('/') + 1);
  for (const auto path : std::views::split(*paths, '\0')) {
    if (!path.empty() && !std::string_view(path).starts_with(directory)) return {};
  }
  return tree.unlink(name->directory, name->name);
}

OrErrno<void> remove_mark(VolumeTree& tree, const JournalMark& mark) {
  return tree.remove_attribute(mark.journal, kMarkAttribute);
}

}  // namespace

OrErrno<void> mark_journal(VolumeTree& tree, InodeId journal, std::uint64_t offset,
                           std::string_view bytes, const std::vector<InodeId>& open_files) {
  OrErrno<std::string> trailer = trailer_before(tree, journal, offset);
  if (!trailer) return std::unexpected(trailer.error());
  const std::string path(super_journal_path(trailer->append(bytes)));
  if (path.empty()) return {};
  const auto found = std::ranges::find_if(open_files, [&](InodeId inode) {
    const std::optional<FileName> name = tree.name_of(inode);
    return name && path.ends_with("/" + name->name) && !tree.is_local(inode);
  });
  const InodeId super_journal = found == open_files.end() ? 0 : *found;
  return tree.set_attribute(journal, kMarkAttribute, std::to_string(super_journal) + ' ' + path, 0);
}

Result<void> settle_super_journals(VolumeTree& tree) {
  if (!obeys(VolumeRule::settle_super_journals)) return {};
  const std::vector<JournalMark> marks = find_marks(tree);
  // Each step ends for all journals first: without its super-journal, a transaction is committed.
  for (const auto step : {detach_journal, remove_super_journal, remove_mark}) {
    for (const JournalMark& mark : marks) {
      const OrErrno<void> done = step(tree, mark);
      if (done) continue;
      return fail(ErrorCode::io_error,
                  "Cannot settle the transaction of " + mark.path +
                      " in the cache: " + std::generic_category().message(done.error()) + ".");
    }
  }
  return {};
}

}  // namespace quorate::volume
