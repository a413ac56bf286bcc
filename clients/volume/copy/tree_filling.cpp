#include "clients/volume/copy/tree_filling.hpp"

#include <cerrno>
#include <ranges>

#include "base/files/file.hpp"
#include "clients/volume/copy/copy_progress.hpp"
#include "clients/volume/copy/tree_listing.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

OrErrno<void> empty_tree(VolumeTree& tree) {
  std::vector<NameRow> directories{{.name = {}, .inode = kRootInode}};
  for (std::size_t i = 0; i < directories.size(); ++i) {
    const OrErrno<std::vector<NameRow>> children = children_in(tree, directories[i].inode);
    if (!children) return std::unexpected(children.error());
    for (const NameRow& child : *children) {
      if (const auto status = tree.status(child.inode); status && S_ISDIR(status->st_mode)) {
        directories.push_back(child);
      } else if (auto removed = tree.unlink(child.directory, child.name); !removed) {
        return removed;
      }
    }
  }
  for (; directories.size() > 1; directories.pop_back()) {
    const NameRow& last = directories.back();
    if (auto removed = tree.remove_directory(last.directory, last.name); !removed) return removed;
  }
  return {};
}

std::unexpected<Error> import_error(const SourceFile& file, int number) {
  if (number == ENOSPC)
    return file.refusal("does not fit. Check the cache's disk, and the volume's size limit.");
  errno = number;
  return file_error("import", escaped_name(file.path));
}

class TreeFiller {
 public:
  TreeFiller(VolumeTree& tree, const SourceTree& source)
      : tree_(tree), source_(source), progress_("import", source.files.size(), source.bytes) {}

  Result<void> fill() {
    for (const SourceFile& file : source_.files | std::views::drop(1)) {
      if (auto added = add(file); !added) return added;
      progress_.add_file();
    }
    // Each new name has changed its directory's time.
    for (std::size_t i = 0; i < inodes_.size(); ++i) {
      const SourceFile& file = source_.files[i];
      if (!S_ISDIR(file.status.st_mode)) continue;
      const Result<InodeRow> row = file.read_row();
      if (!row) return fail(row);
      if (auto set = set_status(file, inodes_[i], *row); !set) return set;
    }
    return {};
  }

 private:
  Result<void> add(const SourceFile& file) {
    const Result<InodeRow> row = file.read_row();
    if (!row) return fail(row);
    const bool is_new = file.first_link == inodes_.size();
    const NewInode wanted{
        .mode = row->mode, .user = row->user, .group = row->group, .target = row->target};
    const OrErrno<struct stat> made =
        is_new ? tree_.create(inodes_[file.parent], file.name(), wanted)
               : tree_.link(inodes_[file.first_link], inodes_[file.parent], file.name());
    if (!made) return import_error(file, made.error());
    inodes_.push_back(made->st_ino);
    tree_.forget(made->st_ino, 1);
    if (!is_new || S_ISDIR(row->mode)) return {};
    if (S_ISREG(row->mode)) {
      const Result<void> copied = file.read_chunks(
          [&](std::uint64_t offset, std::string_view bytes) { return write(file, offset, bytes); });
      if (!copied) return fail(copied);
    }
    return set_status(file, made->st_ino, *row);
  }

  // Blocks of zeros become holes.
  Result<void> write(const SourceFile& file, std::uint64_t offset, std::string_view bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += kBlockBytes) {
      const std::string_view block = bytes.substr(at, kBlockBytes);
      if (block.find_first_not_of('\0') == std::string_view::npos) continue;
      const OrErrno<std::size_t> written = tree_.write(inodes_.back(), offset + at, block);
      if (!written) return import_error(file, written.error());
      if (*written != block.size()) return import_error(file, ENOSPC);
    }
    progress_.add_bytes(bytes.size());
    return {};
  }

  Result<void> set_status(const SourceFile& file, InodeId inode, const InodeRow& row) {
    StatusChange change{.mode = row.mode,
                        .user = row.user,
                        .group = row.group,
                        .accessed_ns = row.accessed_ns,
                        .modified_ns = row.modified_ns};
    if (S_ISREG(row.mode)) change.size = row.size;
    if (auto set = tree_.change_status(inode, change); !set) return import_error(file, set.error());
    for (const auto& [name, value] : row.attributes) {
      if (auto set = tree_.set_attribute(inode, name, value, 0); !set)
        return file.refusal("has the attribute " + escaped_name(name) +
                            ", which cannot be stored.");
    }
    return {};
  }

  VolumeTree& tree_;
  const SourceTree& source_;
  CopyProgress progress_;
  // Of the source's files so far.
  std::vector<InodeId> inodes_{kRootInode};
};

}  // namespace

Result<void> fill_tree(VolumeTree& tree, const SourceTree& source) {
  if (auto emptied = empty_tree(tree); !emptied)
    return import_error(source.files.front(), emptied.error());
  return TreeFiller(tree, source).fill();
}

}  // namespace quorate::volume
