#include "engines/sqlite/diff/files/file_differences.hpp"

#include <sys/stat.h>

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "base/util/digest.hpp"

namespace quorate::diff {
namespace {

class ContentDigests {
 public:
  explicit ContentDigests(VolumeImage& image) {
    image.for_each_checksum(0, UINT64_MAX, [this](const volume::BlockChecksum& block) {
      if (files_.empty() || files_.back().first != block.place.inode)
        files_.emplace_back(block.place.inode, 0);
      std::uint64_t& digest = files_.back().second;
      digest = chain({.low = digest}, {.high = block.place.number, .low = block.checksum}).low;
    });
  }

  std::uint64_t of(InodeId inode) const {
    const auto found =
        std::ranges::lower_bound(files_, std::pair<InodeId, std::uint64_t>(inode, 0));
    return found != files_.end() && found->first == inode ? found->second : 0;
  }

 private:
  std::deque<std::pair<InodeId, std::uint64_t>> files_;
};

// Reads a directory's names in their order. The directory 0 is empty.
class NameCursor {
 public:
  NameCursor(VolumeImage& image, InodeId directory)
      : image_(image),
        directory_(directory),
        reply_(image.ask({volume::DirectoryQuery{directory}})) {}

  explicit operator bool() const { return at_ < reply_.changes.size(); }
  const std::string& name() const { return std::get<volume::NameRow>(reply_.changes[at_]).name; }

  // Returns an empty inode unless this is the next name.
  InodeRow take(const std::string& wanted) {
    if (!*this || name() != wanted) return {};
    InodeRow inode = std::get<InodeRow>(std::move(reply_.changes[at_ + 1]));
    at_ += 2;
    if (*this || reply_.is_complete) return inode;
    reply_ = image_.ask({volume::DirectoryQuery{directory_, reply_.next_name}});
    at_ = 0;
    return inode;
  }

 private:
  VolumeImage& image_;
  const InodeId directory_;
  volume::VolumeReply reply_;
  std::size_t at_ = 0;
};

class TreeMerge {
 public:
  TreeMerge(VolumeImage& before, VolumeImage& after,
            const std::function<void(const FileDifference&)>& visit)
      : before_(before), after_(after), earlier_(before), later_(after), visit_(visit) {}

  void compare(InodeId directory_before, InodeId directory_after, std::size_t depth) {
    if (depth > kMaxPathDepth) volume::throw_invalid_rows();
    NameCursor left(before_, directory_before);
    NameCursor right(after_, directory_after);
    for (const std::size_t length = path_.size(); left || right; path_.resize(length)) {
      const std::string name =
          left && (!right || left.name() < right.name()) ? left.name() : right.name();
      const InodeRow was = left.take(name);
      const InodeRow is = right.take(name);
      const auto differs_beside = [&](const char* suffix) {
        return !is_same_content(before_.find({directory_before, name + suffix}),
                                after_.find({directory_after, name + suffix}));
      };
      const auto is_sqlite = [&] {
        return format::has_sqlite_magic(is.id == 0 ? before_.read(was, 0, format::kHeaderBytes)
                                                   : after_.read(is, 0, format::kHeaderBytes));
      };
      std::optional<FileChange> change = change_between(was, is);
      if (change.value_or(FileChange::metadata) == FileChange::metadata &&
          (differs_beside("-wal") || differs_beside("-journal")) && is_sqlite())
        change = FileChange::changed;
      path_ += name;
      if (change)
        visit_({.path = path_,
                .change = *change,
                .before = was,
                .after = is,
                .is_sqlite = is_sqlite()});
      path_ += '/';
      if (S_ISDIR(was.mode) || S_ISDIR(is.mode)) compare(was.id, is.id, depth + 1);
    }
  }

 private:
  bool is_same_content(const InodeRow& was, const InodeRow& is) const {
    return was.size == is.size && was.target == is.target &&
           earlier_.of(was.id) == later_.of(is.id);
  }

  std::optional<FileChange> change_between(const InodeRow& was, const InodeRow& is) const {
    if (was.id == 0) return FileChange::added;
    if (is.id == 0) return FileChange::deleted;
    if (((was.mode ^ is.mode) & S_IFMT) != 0 || !is_same_content(was, is))
      return FileChange::changed;
    if (was.mode != is.mode || was.user != is.user || was.group != is.group ||
        was.attributes != is.attributes)
      return FileChange::metadata;
    return std::nullopt;
  }

  VolumeImage& before_;
  VolumeImage& after_;
  const ContentDigests earlier_;
  const ContentDigests later_;
  const std::function<void(const FileDifference&)>& visit_;
  std::string path_;
};

}  // namespace

void for_each_file_difference(VolumeImage& before, VolumeImage& after,
                              const std::function<void(const FileDifference&)>& visit) {
  TreeMerge(before, after, visit).compare(volume::kRootInode, volume::kRootInode, 0);
}

}  // namespace quorate::diff
