#include "engines/sqlite/pages/files/page_file.hpp"

#include <sqlite3.h>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/files/gathered_frames.hpp"

namespace quorate::pages {

PageFile::PageFile(const std::filesystem::path& file, Access access)
    : database_(open_own_database(file, access == Access::write)) {
  skip_new_schema();
  if (access == Access::read) {
    database_.exec("PRAGMA cache_size = 16");
    return;
  }
  // When an entry switches auto_vacuum on, the copy must not move pages by itself.
  const auto no_pages = [](void*, const char*, unsigned, unsigned, unsigned) { return 0U; };
  sqlite3_autovacuum_pages(database_.getHandle(), no_pages, nullptr, nullptr);
  use_write_ahead_log(database_);
  database_.exec("PRAGMA cache_size = -40960");
}

// With writable_schema, SQLite goes on with as much of the schema as it could load. Interrupting
// the load leaves it none.
void PageFile::skip_new_schema() {
  sqlite3* const handle = database_.getHandle();
  statements_.reset();
  database_.exec("PRAGMA writable_schema = RESET; PRAGMA writable_schema = ON");
  sqlite3_progress_handler(handle, 1, [](void*) { return 1; }, nullptr);
  database_.tryExec("PRAGMA main.table_info(none)");
  sqlite3_progress_handler(handle, 0, nullptr, nullptr);
  statements_.emplace(
      RawStatement(handle, "BEGIN"), RawStatement(handle, "BEGIN IMMEDIATE"),
      RawStatement(handle, "COMMIT"),
      RawStatement(handle, "SELECT data FROM sqlite_dbpage WHERE pgno = ?"),
      RawStatement(handle, "INSERT INTO sqlite_dbpage(pgno, data) VALUES (?, ?)"),
      RawStatement(handle, "INSERT INTO sqlite_dbpage(pgno, data) VALUES (?, NULL)"));
}

bool PageFile::is_in_transaction() const {
  return sqlite3_get_autocommit(database_.getHandle()) == 0;
}

void PageFile::read(PageNumber page, std::string& bytes) {
  if (!is_in_transaction()) statements_->begin_read.run();
  RawStatement& read = statements_->read;
  read.bind(1, std::int64_t{page});
  const bool exists = read.step();
  if (exists) bytes = std::get<BlobView>(read.column(0)).bytes;
  read.reset();
  if (!exists) throw_damage("page " + std::to_string(page) + " is missing");
}

Checksums PageFile::compute_checksums(const PageLayout& layout) {
  Checksums checksums;
  std::string bytes;
  for (PageNumber page = 1; page <= layout.pages; ++page) {
    read(page, bytes);
    make_common(layout, page, bytes);
    checksums.set(page, checksum_of(page, bytes));
  }
  return checksums;
}

void PageFile::begin_writing() {
  commit();
  statements_->begin_write.run();
  has_written_ = false;
}

void PageFile::expect_growth(const PageLayout& before, PageNumber last) {
  if (!has_written_ && !appended_) appended_ = AppendedPages::begin(database_, before, last);
}

void PageFile::write(PageNumber page, std::string_view bytes) {
  has_written_ = true;
  if (appended_ && appended_->take(page, bytes)) return;
  statements_->write.bind(1, std::int64_t{page});
  statements_->write.bind(2, BlobView{bytes});
  statements_->write.run();
}

void PageFile::write_first_page(std::string_view bytes, std::optional<PageNumber> truncate_to) {
  write(1, bytes);
  if (!truncate_to) return;
  // One statement for both would make SQLite take the new size from page 1, and see nothing to cut.
  skip_new_schema();
  statements_->truncate.bind(1, std::int64_t{*truncate_to} + 1);
  statements_->truncate.run();
}

void PageFile::commit() {
  if (!is_in_transaction()) return;
  if (appended_) appended_->finish();
  const GatheredFrames together(database_.getHandle(), frames_);
  statements_->commit.run();
  together.check_written();
  appended_.reset();
}

void PageFile::end_reading() noexcept {
  if (!is_in_transaction()) return;
  sqlite3_step(statements_->commit.handle());
  statements_->commit.reset();
}

void PageFile::rollback() noexcept {
  if (is_in_transaction()) database_.tryExec("ROLLBACK");
  appended_.reset();
}

}  // namespace quorate::pages
