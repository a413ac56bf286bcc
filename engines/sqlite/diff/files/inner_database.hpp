// A SQLite file inside a volume, as SQLite would find it after a crash: with the commits of its
// WAL, and without the transaction that its journal would roll back. Nothing is copied.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engines/sqlite/diff/files/wal_scan.hpp"
#include "engines/sqlite/diff/shared_pages.hpp"

namespace quorate::diff {

// The blocks of each file that a commit has written or cut.
using WrittenRanges = std::map<InodeId, std::vector<ByteRange>>;

inline ByteRange range_of_blocks(std::uint64_t first, std::uint64_t end) {
  return {.begin = first * volume::kBlockBytes, .end = end * volume::kBlockBytes};
}

// Removes "-wal" or "-journal".
std::string without_journal_suffix(std::string_view name);

// Whether the file is a WAL, a journal or a WAL's index. Its name alone does not say so.
bool is_side_file(VolumeImage& image, const PathEnd& name);

class InnerDatabase final : public PageSource {
 public:
  // Reads only headers. The image must outlive it.
  InnerDatabase(VolumeImage& image, const PathEnd& name);

  const InodeRow& inode() const { return file_; }
  bool is_sqlite() const { return page_bytes_ != 0; }
  // Returns nullopt in WAL mode, and while a journal is hot.
  std::optional<std::uint32_t> bare_change_counter() const;
  // Whether both are in the same unfinished transaction, and so have the same rows.
  bool awaits_same_commit(const InnerDatabase& other) const;

  // Each prepares both for reading, and returns the pages that may differ.
  // For any earlier state.
  SuspectPages compare_with(InnerDatabase& earlier);
  // For the state before one commit of the volume.
  SuspectPages follow(InnerDatabase& earlier, const WrittenRanges& written);
  // After compare_with(), returns how many transactions lie between the two, at least.
  // Returns nullopt if some were in a WAL that is gone.
  std::optional<std::uint64_t> transactions_since(InnerDatabase& earlier,
                                                  const SuspectPages& suspects);
  // After follow(), makes it the next earlier state, which this image will have.
  void become_earlier(VolumeImage& image);

  PageNumber pages() const override;
  void read(PageNumber page, std::string& bytes) override;

 private:
  void load();
  bool has_unseen_checkpoint(InnerDatabase& earlier, const SuspectPages& suspects);
  bool continue_wal(const InnerDatabase& earlier, const WrittenRanges& written);
  SuspectPages suspects(const InnerDatabase& earlier, const std::vector<ByteRange>& ranges) const;

  VolumeImage* image_;
  InodeRow file_;
  // The journal if it is hot, or else the WAL.
  InodeRow side_file_;
  std::optional<format::JournalHeader> journal_;
  std::optional<WalScan> wal_;
  std::uint32_t page_bytes_ = 0;
  // The pages in `side_file_`. If the earlier state shares them, `added_` has the newer ones.
  std::shared_ptr<PageOffsets> offsets_;
  PageOffsets added_;
};

}  // namespace quorate::diff
