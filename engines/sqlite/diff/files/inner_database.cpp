#include "engines/sqlite/diff/files/inner_database.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "engines/sqlite/format/wal_format.hpp"

namespace quorate::diff {

std::string without_journal_suffix(std::string_view name) {
  return std::string(format::database_of_journal(name).value_or(name));
}

bool is_side_file(VolumeImage& image, const PathEnd& name) {
  if (without_journal_suffix(name.name) == name.name && !name.name.ends_with("-shm")) return false;
  const InodeRow file = image.find(name);
  if (!S_ISREG(file.mode)) return false;
  const std::string header = image.read(file, 0, format::kWalHeaderBytes);
  const InodeRow database = image.find({name.directory, name.name.substr(0, name.name.rfind('-'))});
  constexpr std::string_view kIndexVersion = "\x18\xE2\x2D";
  const bool is_blank = header.substr(0, 8).find_first_not_of('\0') == std::string::npos;
  return (is_blank && database.id != 0) || header.starts_with(kIndexVersion) ||
         read_journal_header(image, file) || WalScan::begin(image, file);
}

InnerDatabase::InnerDatabase(VolumeImage& image, const PathEnd& name)
    : image_(&image), file_(image.find(name)) {
  // SQLite discards the journal and the WAL of an empty file.
  if (file_.size == 0) return;
  side_file_ = image.find({name.directory, name.name + "-journal"});
  journal_ = read_journal_header(image, side_file_);
  if (journal_) {
    page_bytes_ = journal_->page_bytes;
    return;
  }
  const std::string header = image.read(file_, 0, format::kHeaderBytes);
  if (!format::has_sqlite_magic(header) ||
      !format::is_page_size(pages::layout_of(header, 0).page_bytes))
    return;
  side_file_ = image.find({name.directory, name.name + "-wal"});
  wal_ = WalScan::begin(image, side_file_);
  page_bytes_ = wal_ ? wal_->page_bytes() : pages::layout_of(header, 0).page_bytes;
}

std::optional<std::uint32_t> InnerDatabase::bare_change_counter() const {
  if (!is_sqlite() || journal_) return std::nullopt;
  const std::string header = image_->read(file_, 0, format::kHeaderBytes);
  if (header.size() != format::kHeaderBytes || header[format::kWriteVersionField] != 1)
    return std::nullopt;
  return format::field_at(header, format::kChangeCounterField);
}

bool InnerDatabase::awaits_same_commit(const InnerDatabase& other) const {
  return journal_ && other.journal_ && file_.id == other.file_.id &&
         side_file_.id == other.side_file_.id && journal_->nonce == other.journal_->nonce;
}

void InnerDatabase::load() {
  if (offsets_) return;
  if (file_.size != 0 && !is_sqlite()) throw UnreadableDatabase("it is encrypted, or no database");
  offsets_ = std::make_shared<PageOffsets>();
  if (journal_) *offsets_ = index_journal(*image_, side_file_);
  if (wal_) *offsets_ = wal_->advance(*image_, side_file_);
}

bool InnerDatabase::continue_wal(const InnerDatabase& earlier, const WrittenRanges& written) {
  if (!wal_ || !earlier.wal_ || side_file_.id != earlier.side_file_.id) return false;
  ByteRange all;
  if (const auto ranges = written.find(side_file_.id); ranges != written.end()) {
    all = {.begin = std::ranges::min(ranges->second, {}, &ByteRange::begin).begin,
           .end = std::ranges::max(ranges->second, {}, &ByteRange::end).end};
  }
  if (!earlier.wal_->is_continued_by(*image_, side_file_, all)) return false;
  wal_ = earlier.wal_;
  offsets_ = earlier.offsets_;
  if (wal_->may_have_new_commit(*image_, side_file_, all))
    added_ = wal_->advance(*image_, side_file_);
  return true;
}

SuspectPages InnerDatabase::follow(InnerDatabase& earlier, const WrittenRanges& written) {
  earlier.load();
  if (!continue_wal(earlier, written)) load();
  if (file_.id != earlier.file_.id) return std::nullopt;
  return suspects(earlier,
                  written.contains(file_.id) ? written.at(file_.id) : std::vector<ByteRange>());
}

void InnerDatabase::become_earlier(VolumeImage& image) {
  image_ = &image;
  for (const auto& [page, offset] : std::exchange(added_, {})) (*offsets_)[page] = offset;
}

SuspectPages InnerDatabase::compare_with(InnerDatabase& earlier) {
  using Blocks = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
  const auto blocks_of = [](InnerDatabase& state) {
    state.load();
    Blocks blocks;
    state.image_->for_each_checksum(state.file_.id, state.file_.id,
                                    [&](const volume::BlockChecksum& block) {
                                      blocks.emplace_back(block.place.number, block.checksum);
                                    });
    return blocks;
  };
  Blocks different;
  std::ranges::set_symmetric_difference(blocks_of(earlier), blocks_of(*this),
                                        std::back_inserter(different));
  std::vector<ByteRange> ranges;
  for (const auto& [number, checksum] : different)
    ranges.push_back(range_of_blocks(number, number + 1));
  return suspects(earlier, ranges);
}

// Whether the file has a page that is neither the earlier state's, nor the last one of its WAL.
bool InnerDatabase::has_unseen_checkpoint(InnerDatabase& earlier, const SuspectPages& suspects) {
  std::string known;
  const auto is_unseen = [&](PageNumber page) {
    const std::uint64_t offset = std::uint64_t{page - 1} * page_bytes_;
    if (offset >= file_.size || page > earlier.pages()) return false;
    const std::string stored = image_->read(file_, offset, page_bytes_);
    earlier.read(page, known);
    if (stored == known) return false;
    if (!offsets_->contains(page)) return true;
    read(page, known);
    return stored != known;
  };
  if (suspects) return std::ranges::any_of(*suspects, is_unseen);
  return std::ranges::any_of(std::views::iota(PageNumber{1}, earlier.pages() + 1), is_unseen);
}

std::optional<std::uint64_t> InnerDatabase::transactions_since(InnerDatabase& earlier,
                                                               const SuspectPages& suspects) {
  if (file_.id != earlier.file_.id || page_bytes_ != earlier.page_bytes_ || !is_sqlite())
    return wal_ ? wal_->commits_since(earlier.wal_) : 0;
  const std::optional<std::uint32_t> before = earlier.bare_change_counter();
  const std::optional<std::uint32_t> after = bare_change_counter();
  if (before && after) return *after - std::min(*before, *after);
  if (journal_ || earlier.journal_) return 0;
  if (has_unseen_checkpoint(earlier, suspects)) return std::nullopt;
  return wal_ ? wal_->commits_since(earlier.wal_) : 0;
}

SuspectPages InnerDatabase::suspects(const InnerDatabase& earlier,
                                     const std::vector<ByteRange>& ranges) const {
  if (!is_sqlite() || page_bytes_ != earlier.page_bytes_) return std::nullopt;
  const std::uint64_t count = std::min(earlier.pages(), DatabaseImage::kMaxPages);
  std::vector<PageNumber> found;
  for (const ByteRange& range : ranges) {
    for (std::uint64_t i = range.begin / page_bytes_; i < count && i * page_bytes_ < range.end; ++i)
      found.push_back(i + 1);
    if (found.size() > count) return std::nullopt;
  }
  const auto add = [&found](const PageOffsets& offsets) {
    for (const auto& [page, offset] : offsets) found.push_back(page);
  };
  add(added_);
  if (offsets_ == earlier.offsets_) return found;
  add(*offsets_);
  add(*earlier.offsets_);
  return found;
}

PageNumber InnerDatabase::pages() const {
  if (journal_) return journal_->pages;
  if (wal_ && wal_->pages() != 0) return wal_->pages();
  return is_sqlite() ? (file_.size + page_bytes_ - 1) / page_bytes_ : 0;
}

void InnerDatabase::read(PageNumber page, std::string& bytes) {
  const PageOffsets& offsets = added_.contains(page) ? added_ : *offsets_;
  const auto found = offsets.find(page);
  bytes = found == offsets.end()
              ? image_->read(file_, std::uint64_t{page - 1} * page_bytes_, page_bytes_)
              : image_->read(side_file_, found->second, page_bytes_);
  bytes.resize(page_bytes_);
}

}  // namespace quorate::diff
