#include "engines/sqlite/write/page_intake.hpp"

#include <string>
#include <string_view>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/draft/draft_vfs.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate {
namespace {

std::unexpected<Error> malformed_pages(const std::string& why) {
  return fail(ErrorCode::malformed_request, "The pages were refused: " + why + ".");
}

}  // namespace

Result<void> PageIntake::add(const std::vector<NumberedPage>& pages, const PrepareLimits& limits) {
  const pages::PageLayout& layout = draft_.layout();
  // Only this page is copied, because its header is rewritten.
  std::string first_page;
  for (const NumberedPage& page : pages) {
    const auto named = [&page] { return "page " + std::to_string(page.number); };
    if (page.number <= last_page_) return malformed_pages(named() + " is out of order");
    if (page.bytes.size() != layout.page_bytes) {
      return malformed_pages(named() + " does not have the database's page size of " +
                             std::to_string(layout.page_bytes) + " bytes");
    }
    if (page.number == 1) {
      first_page = page.bytes;
      if (auto taken = take_first_page(first_page, limits); !taken) return taken;
    }
    const std::string& bytes = page.number == 1 ? first_page : page.bytes;
    if (page.number > page_count_) return malformed_pages(named() + " is beyond the database");
    if (page.number == layout.lock_page() && bytes.find_first_not_of('\0') != std::string::npos)
      return malformed_pages(named() + " is reserved for locks");
    last_page_ = page.number;
    if (page.number > layout.pages) ++new_pages_;
    digest_ += pages::checksum_of(page.number, bytes) - draft_.sealed_checksum(page.number);
    draft_.write(page.number, bytes);
  }
  if (draft_.open_pages() * layout.page_bytes <= limits.write_bytes) return {};
  return fail(ErrorCode::disk_full, "The transaction changes more pages than there is room for.");
}

// https://sqlite.org/fileformat.html#the_database_header
Result<void> PageIntake::take_first_page(std::string& bytes, const PrepareLimits& limits) {
  // The magic text, the page size, the journal mode, the reserved bytes and the payload fractions.
  constexpr std::size_t kFixedBytes = 24;
  constexpr std::size_t kEncodingField = 56;
  const pages::PageLayout& layout = draft_.layout();
  pages::make_common(layout, 1, bytes);
  std::string former;
  draft_.read(1, former);
  if (bytes.compare(0, kFixedBytes, former, 0, kFixedBytes) != 0)
    return malformed_pages("page 1 has another format, page size or number of reserved bytes");
  if (format::field_at(bytes, kEncodingField) > 1)
    return malformed_pages("the text is not in UTF-8");
  // PRAGMA writable_schema does not change the cookie.
  has_new_schema_ =
      format::field_at(bytes, format::kSchemaCookieField) !=
          format::field_at(former, format::kSchemaCookieField) ||
      bytes.compare(format::kHeaderBytes, bytes.size(), former, format::kHeaderBytes) != 0;
  page_count_ = format::field_at(bytes, format::kPageCountField);
  if (page_count_ <= layout.pages ||
      std::uint64_t{page_count_ - layout.pages} * layout.page_bytes <= limits.growth_bytes)
    return {};
  return fail(ErrorCode::disk_full, "The database has no room to grow.");
}

Result<void> PageIntake::finish(std::uint64_t digest_after) {
  const PageNumber former_count = draft_.layout().pages;
  if (page_count_ > former_count && new_pages_ != page_count_ - former_count)
    return malformed_pages("some of the pages by which the database grows are missing");
  for (PageNumber page = former_count; page > page_count_; --page)
    digest_ -= draft_.sealed_checksum(page);
  if (digest_ != digest_after && obeys(MountRule::check_base))
    return malformed_pages("they do not match their digest");
  return has_new_schema_ ? check_schema() : Result<void>();
}

// Nodes must be able to open the database, and to tell their own tables from the application's.
Result<void> PageIntake::check_schema() {
  const std::filesystem::path& file = draft_.copy().committed()->file;
  const pages::DraftVfs vfs(draft_, file);
  const Result<std::string> reserved = guarded([&]() -> Result<std::string> {
    Connection connection(file, Connection::Access::draft, vfs.name());
    return connection.database()
        .execAndGet(
            "SELECT coalesce(min(name), '') FROM main.sqlite_master WHERE "
            "name LIKE '\\_cluster\\_%' ESCAPE '\\' OR name = 'sqlite_dbpage' COLLATE NOCASE")
        .getString();
  });
  if (vfs.failure()) throw ThrownError(*vfs.failure());
  if (!reserved)
    return malformed_pages("their schema cannot be read (" + reserved.error().message + ")");
  if (reserved->empty()) return {};
  return fail(ErrorCode::forbidden_sql, "The name " + *reserved + " belongs to the cluster.");
}

}  // namespace quorate
