#include "engines/sqlite/import/application_mark.hpp"

#include <string>

#include "base/files/disk.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate {
namespace {

Result<void> write_header_field(const std::filesystem::path& file, std::size_t offset,
                                std::size_t size, std::uint32_t value) {
  const auto opened = system_disk().open(file, Disk::Access::write);
  if (!opened) return fail(opened);
  std::string bytes(size, '\0');
  format::set_field(bytes, 0, size, value);
  return (*opened)->write(offset, bytes);
}

}  // namespace

bool is_applications(const std::filesystem::path& file) {
  const auto opened = system_disk().open(file, Disk::Access::read);
  std::string header;
  return opened && (*opened)->read(0, format::kHeaderBytes, header) &&
         header.size() == format::kHeaderBytes &&
         format::field_at(header, format::kSqliteVersionField) == pages::kApplicationsSqlite;
}

Result<void> mark_as_applications(const std::filesystem::path& file) {
  return write_header_field(file, format::kSqliteVersionField, 4, pages::kApplicationsSqlite);
}

Result<void> leave_write_ahead_log(const std::filesystem::path& file) {
  return write_header_field(file, format::kJournalModeField, 2, format::kRollbackJournal);
}

}  // namespace quorate
