#include "clients/volume/copy/import_check.hpp"

#include <algorithm>
#include <optional>

#include "base/files/file.hpp"
#include "clients/volume/copy/copy_progress.hpp"
#include "engines/sqlite/format/database_header.hpp"
#include "engines/sqlite/format/side_files.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// Reads the cluster's checksums. An import numbers its inodes in the order of the scan, so one
// response serves many small files.
class StoredChecksums {
 public:
  explicit StoredChecksums(PatientLink& link) : link_(link) {}

  // Returns the first block from this place on that is not all zeros, or a checksum of 0 if the
  // inode has no more.
  Result<BlockChecksum> next(BlockPlace place) {
    const InodeId inode = place.inode;
    while (place.inode == inode) {
      if (!reply_ || place < from_ || (!reply_->is_complete && place >= reply_->next_place)) {
        Result<VolumeReply> reply = link_.query({ChecksumsQuery{.from = place}});
        if (!reply) return fail(reply);
        reply_ = std::move(*reply);
        from_ = place;
      }
      auto found = std::ranges::lower_bound(reply_->checksums, place, {}, &BlockChecksum::place);
      for (; found != reply_->checksums.end() && found->place.inode == inode; ++found) {
        if (found->checksum != 0) return *found;
      }
      if (reply_->is_complete) break;
      if (reply_->next_place <= place)
        return fail(ErrorCode::corrupt, "The list of checksums does not advance.");
      place = reply_->next_place;
    }
    return BlockChecksum{};
  }

 private:
  PatientLink& link_;
  BlockPlace from_;
  std::optional<VolumeReply> reply_;
};

// SQLite rebuilds it, and a volume does not replicate it.
bool is_original_wal_index(const SourceFile& file) {
  const std::optional<std::string_view> path =
      format::database_of(file.path, format::kWalIndexSuffix);
  if (!path || !S_ISREG(file.status.st_mode)) return false;
  const File database(*path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  std::string header;
  return read_at(database, 0, format::kReadVersionField + 1, header) &&
         format::is_in_wal_mode(header);
}

class ImportChecker {
 public:
  ImportChecker(PatientLink& link, const SourceTree& source)
      : link_(link),
        files_(source.files),
        checksums_(link),
        progress_("verify", source.files.size(), source.bytes) {}

  Result<void> check() {
    for (std::size_t i = 0; i < files_.size(); ++i) {
      if (!S_ISDIR(files_[i].status.st_mode)) continue;
      Result<void> same;
      const Result<void> listed =
          link_.list({.directory = inodes_[i]}, [&](const std::string& name, const InodeRow& row) {
            same = check_name(i, name, row);
            return same.has_value();
          });
      if (!listed) return fail(listed);
      if (!same) return same;
      if (const SourceFile* const rest = next_in(i, {})) return rest->refusal(kMissing);
    }
    return {};
  }

 private:
  static constexpr std::string_view kMissing = "is missing in the volume.";
  static constexpr std::string_view kOtherBytes = "has other bytes in the volume.";

  // Returns the directory's next original that has this name or must be stored, or nullptr.
  const SourceFile* next_in(std::size_t directory, std::string_view name) {
    for (; inodes_.size() < files_.size(); inodes_.push_back(0)) {
      const SourceFile& file = files_[inodes_.size()];
      if (file.parent != directory) break;
      if (file.name() == name || !is_original_wal_index(file)) return &file;
    }
    return nullptr;
  }

  Result<void> check_name(std::size_t directory, const std::string& name, InodeRow stored) {
    const SourceFile* const file = next_in(directory, name);
    if (file == nullptr || file->name() > name)
      return files_[directory].refusal("lacks the volume's " + escaped_name(name) + ".");
    if (file->name() < name) return file->refusal(kMissing);
    const bool is_first_link = file->first_link == inodes_.size();
    inodes_.push_back(stored.id);
    progress_.add_file();
    if (inodes_[file->first_link] != stored.id)
      return file->refusal("has other hard links in the volume.");
    if (!is_first_link) return {};
    const Result<InodeRow> row = file->read_row();
    if (!row) return fail(row);
    if (stored.user == kRunningUser) stored.user = ::geteuid();
    if (stored.group == kRunningUser) stored.group = ::getegid();
    if (row->size != stored.size || row->target != stored.target) return file->refusal(kOtherBytes);
    if (row->mode != stored.mode || row->user != stored.user || row->group != stored.group ||
        row->modified_ns != stored.modified_ns || row->attributes != stored.attributes)
      return file->refusal("has another mode, owner, time or attribute in the volume.");
    return S_ISREG(row->mode) ? check_bytes(*file, stored.id) : Result<void>();
  }

  Result<void> check_bytes(const SourceFile& file, InodeId inode) {
    BlockPlace place{.inode = inode};
    const auto expect = [&](std::uint64_t number, std::uint64_t checksum) -> Result<void> {
      const Result<BlockChecksum> stored = checksums_.next(place);
      if (!stored) return fail(stored);
      if (stored->place.number != number || stored->checksum != checksum)
        return file.refusal(kOtherBytes);
      place.number = stored->place.number + 1;
      return {};
    };
    const auto check_chunk = [&](std::uint64_t offset, std::string_view bytes) -> Result<void> {
      for (std::size_t at = 0; at < bytes.size(); at += kBlockBytes) {
        const std::uint64_t checksum = block_checksum(bytes.substr(at, kBlockBytes));
        if (checksum == 0) continue;
        if (auto same = expect((offset + at) / kBlockBytes, checksum); !same) return same;
      }
      progress_.add_bytes(bytes.size());
      return {};
    };
    if (auto same = file.read_chunks(check_chunk); !same) return same;
    // No further block may be stored.
    return expect(0, 0);
  }

  PatientLink& link_;
  const std::deque<SourceFile>& files_;
  StoredChecksums checksums_;
  CopyProgress progress_;
  // Of the files that have been compared.
  std::vector<InodeId> inodes_{kRootInode};
};

}  // namespace

Result<void> check_import(PatientLink& link, const SourceTree& source) {
  return ImportChecker(link, source).check();
}

}  // namespace quorate::volume
