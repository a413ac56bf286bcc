#include "engines/sqlite/import/file_checks.hpp"

#include <algorithm>
#include <bit>
#include <set>
#include <string>
#include <string_view>

#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/format/rollback_journal.hpp"
#include "engines/sqlite/format/wal_layout.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate {
namespace {

// A database, or a file beside it. One that is missing reads as empty. Throws ThrownError.
class InspectedFile {
 public:
  explicit InspectedFile(const std::filesystem::path& database, const char* suffix = "")
      : path_(with_suffix(link_target(database), suffix)), file_(path_, O_RDONLY) {}

  std::uint64_t size() const { return file_.is_open() ? std::filesystem::file_size(path_) : 0; }
  // Returns zeros for what lies beyond the end.
  std::string read(std::uint64_t at, std::size_t count) const {
    std::string bytes;
    if (file_.is_open() && !read_at(file_, at, count, bytes))
      throw ThrownError(file_error("read", path_).error());
    bytes.resize(count);
    return bytes;
  }

 private:
  const std::filesystem::path path_;
  const File file_;
};

// How much of a WAL is there. Checksums do not matter for that.
struct WalSurvey {
  std::string salt;
  // The whole frames with that salt, and whether a part of another page follows them.
  std::uint64_t frames = 0;
  bool ends_within_page = false;
  // The size of the database after the last commit; 0 if there is none.
  PageNumber page_count = 0;
  std::set<PageNumber> committed_pages = {};
};

WalSurvey survey_wal_of(const std::filesystem::path& file, std::uint32_t page_bytes) {
  const InspectedFile wal(file, "-wal");
  const std::uint64_t size = wal.size();
  WalSurvey survey{.salt = wal.read(16, 8)};
  std::set<PageNumber> pending;
  for (std::uint64_t at = format::kWalHeaderBytes; at + format::kFrameHeaderBytes < size;
       at += format::kFrameHeaderBytes + page_bytes) {
    const std::string frame = wal.read(at, format::kFrameHeaderBytes);
    if (frame.substr(8, 8) != survey.salt || format::field_at(frame, 0) == 0) break;
    survey.ends_within_page = at + format::kFrameHeaderBytes + page_bytes > size;
    if (survey.ends_within_page) break;
    ++survey.frames;
    pending.insert(format::field_at(frame, 0));
    if (format::field_at(frame, format::kCommitMarkField) == 0) continue;
    survey.page_count = format::field_at(frame, format::kCommitMarkField);
    survey.committed_pages.merge(pending);
    pending.clear();
  }
  return survey;
}

std::optional<format::JournalHeader> hot_journal_header(const InspectedFile& journal) {
  const std::string header = journal.read(0, format::kRollbackHeaderBytes);
  return format::is_live_journal(header) ? std::optional(format::fields_of_journal(header))
                                         : std::nullopt;
}

std::uint32_t little_endian_at(std::string_view bytes, std::size_t offset) {
  return std::byteswap(format::field_at(bytes, offset));
}

// SQLite itself would accept a file of a few bytes as an empty database, and one with a newer
// format as read-only.
Result<void> check_header(std::string_view header, std::uint64_t size) {
  constexpr char kWithLog = 2;
  if (size == 0) return fail(ErrorCode::corrupt, "It is empty.");
  if (!header.starts_with(format::kDatabaseMagic.substr(0, size)))
    return fail(ErrorCode::corrupt, "It is not a SQLite database.");
  if (size < format::kHeaderBytes)
    return fail(ErrorCode::corrupt, "It is not a SQLite database: it is cut off in its header.");
  const std::uint32_t page_bytes = pages::layout_of(header, 0).page_bytes;
  if (!format::is_page_size(page_bytes))
    return fail(ErrorCode::corrupt, "It is not a SQLite database: its page size is invalid.");
  if (header[format::kWriteVersionField] > kWithLog || header[format::kReadVersionField] > kWithLog)
    return fail(ErrorCode::corrupt, "It has a format that this version of SQLite does not know.");
  return {};
}

Result<void> check_all_pages(const std::filesystem::path& file, std::string_view header,
                             std::uint64_t size) {
  pages::PageLayout layout = pages::layout_of(header, 0);
  if (layout.pages == 0 || !format::has_current_page_count(header))
    layout.pages = static_cast<PageNumber>((size + layout.page_bytes - 1) / layout.page_bytes);
  // An interrupted commit or checkpoint has written the header before the pages that it counts.
  if (const auto hot = hot_journal_header(InspectedFile(file, "-journal")))
    layout.pages =
        static_cast<PageNumber>(std::uint64_t{hot->pages} * hot->page_bytes / layout.page_bytes);
  if (size >= layout.file_bytes()) return {};
  const WalSurvey wal = survey_wal_of(file, layout.page_bytes);
  if (wal.page_count != 0) layout.pages = std::min(layout.pages, wal.page_count);
  for (auto page = static_cast<PageNumber>(size / layout.page_bytes) + 1; page <= layout.pages;
       ++page) {
    if (page == layout.lock_page() || wal.committed_pages.contains(page)) continue;
    return fail(ErrorCode::corrupt, "It is cut off: it has " + std::to_string(size) + " of " +
                                        std::to_string(layout.file_bytes()) +
                                        " bytes. Copy it again from its source.");
  }
  return {};
}

}  // namespace

Result<void> check_whole_file(const std::filesystem::path& file) {
  return guarded([&file]() -> Result<void> {
    const InspectedFile database(file);
    const std::string header = database.read(0, format::kHeaderBytes);
    if (auto known = check_header(header, database.size()); !known) return known;
    return check_all_pages(file, header, database.size());
  });
}

Result<void> check_whole_journal(const std::filesystem::path& file) {
  return guarded([&file]() -> Result<void> {
    const InspectedFile journal(file, "-journal");
    if (const auto hot = hot_journal_header(journal)) {
      const std::uint64_t records = hot->records == UINT32_MAX ? 0 : hot->records;
      const std::uint64_t end = hot->sector_bytes + (records * hot->record_bytes());
      if (journal.size() < std::max(end, format::kRollbackHeaderBytes))
        return fail(ErrorCode::corrupt,
                    "Its -journal file is cut off. Copy both again from their source.");
    }
    const pages::PageLayout layout =
        pages::layout_of(InspectedFile(file).read(0, format::kHeaderBytes), 0);
    const WalSurvey wal = survey_wal_of(file, layout.page_bytes);
    // The WAL index has the number of committed frames, and their salt.
    const std::string index = InspectedFile(file, "-shm").read(0, 40);
    const bool had_more = index.ends_with(wal.salt) && little_endian_at(index, 16) > wal.frames;
    if (!wal.ends_within_page && !had_more) return {};
    return fail(ErrorCode::corrupt,
                "Its -wal file is cut off. Copy both again from their source. If a crash has left "
                "them so, import a copy made with SQLite's VACUUM INTO.");
  });
}

Result<void> check_no_cksumvfs(const std::filesystem::path& file) {
  return guarded([&file]() -> Result<void> {
    const InspectedFile database(file);
    const pages::PageLayout layout = pages::layout_of(database.read(0, format::kHeaderBytes), 0);
    if (layout.page_bytes - layout.usable_bytes != 8) return {};
    const std::string page = database.read(0, layout.page_bytes);
    std::uint32_t first = 0;
    std::uint32_t second = 0;
    std::size_t at = 0;
    for (; at < layout.usable_bytes; at += 8) {
      first += little_endian_at(page, at) + second;
      second += little_endian_at(page, at + 4) + first;
    }
    if (first != little_endian_at(page, at) || second != little_endian_at(page, at + 4)) return {};
    return fail(ErrorCode::corrupt,
                "Its pages have the checksums of cksumvfs, which Quorate does not maintain, so its "
                "application could not read it. Import a copy without them: sqlite3 old.db .dump | "
                "sqlite3 new.db");
  });
}

}  // namespace quorate
