#include "engines/sqlite/pages/copy/page_writer.hpp"

#include <sqlite3.h>

#include <ranges>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/layout/header_stamp.hpp"

namespace quorate::pages {

void PageWriter::hold(std::string_view changes, PageChangesReader& change, bool is_known,
                      bool file_is_ahead) {
  if (!held_) {
    held_ = Held{.head = change.head()};
    held_digest_.reset();
    if (!file_is_ahead) file_.expect_growth(layout(), change.head().pages);
  }
  held_->head = change.head();
  held_digest_.add_blob(changes);
  if (!change.history().empty()) {
    if (!held_->history) held_->history = std::make_unique<HeldHistory>(committed_.file);
    held_->history->add(change.history());
  }
  while (!is_known && change.next()) {
    held_->checksums.emplace_back(change.page(), change.checksum());
    if (!file_is_ahead) write_page(change);
  }
  if (!is_known && held_->head.is_last) check_whole(*held_);
}

bool PageWriter::changes_schema() {
  if (!held_ || held_->first_page.empty()) return false;
  file_.read(1, page_);
  return format::field_at(page_, format::kSchemaCookieField) !=
         format::field_at(held_->first_page, format::kSchemaCookieField);
}

void PageWriter::write_page(const PageChangesReader& change) {
  const PageNumber page = change.page();
  if (change.is_new()) {
    page_.assign(layout().page_bytes, '\0');
  } else {
    file_.read(page, page_);
    make_common(layout(), page, page_);
  }
  change.patch(page_);
  if (checksum_of(page, page_) != change.checksum()) throw_damaged_page(page);
  held_->has_former_own_page |= page == layout().own_page;
  if (page == 1) {
    held_->first_page = page_;
  } else if (page != layout().lock_page()) {
    file_.write(page, page_);
  }
}

void PageWriter::check_whole(const Held& held) const {
  std::uint64_t digest = checksums().digest();
  for (const auto& [page, checksum] : held.checksums) digest += checksum - checksums().of(page);
  for (PageNumber page = checksums().pages(); page > held.head.pages; --page)
    digest -= checksums().of(page);
  if (digest != held.head.digest_after) throw_damage("a log entry lacks some of its pages");
}

std::string PageWriter::page_with(const OwnRow& row, const PageLayout& layout) {
  if (layout.policy().has_own_table) return own_page_with(row, layout);
  std::string page = held_ ? held_->first_page : std::string();
  if (page.empty()) {
    file_.read(1, page);
    make_common(layout, 1, page);
    if (checksum_of(1, page) != checksums().of(1)) throw_damaged_page(1);
  }
  put_header_stamp(page, row);
  return page;
}

void PageWriter::write_with_row(const PageLayout& after, const std::string& row_page) {
  const auto truncate_to = after.pages < layout().pages ? std::optional(after.pages) : std::nullopt;
  if (!after.policy().has_own_table) return file_.write_first_page(row_page, truncate_to);
  const PageNumber former = layout().own_page;
  if (former != after.own_page && former <= after.pages && !held_->has_former_own_page)
    file_.write(former, empty_leaf(after));
  file_.write(after.own_page, row_page);
  if (held_ && !held_->first_page.empty()) file_.write_first_page(held_->first_page, truncate_to);
}

// Readers may see the commit before it returns, so they must know its pages by then.
void PageWriter::commit_checked(const PageLayout& after, std::string_view row_page) {
  try {
    const PageNumber former = layout().own_page;
    if (former != after.own_page) ledger_.expect(former, checksums().of(former));
    if (held_) {
      for (const auto& [page, checksum] : held_->checksums) ledger_.expect(page, checksum);
    }
    ledger_.expect(after.row_page(), checksum_of(after.row_page(), row_page));
    file_.commit();
  } catch (...) {
    ledger_.undo();
    throw;
  }
  ledger_.settle();
}

// Readers see the page that has the row with it. If that page is damaged, they reject it.
void PageWriter::fill_ledger() {
  const PageNumber page = layout().row_page();
  std::uint64_t checksum = 0;
  try {
    checksum = checksum_of(page, page_with(committed_.row, layout()));
  } catch (const SQLite::Exception& failure) {
    if (failure.getErrorCode() != SQLITE_CORRUPT) throw;
    checksum = checksums().of(page);
  }
  file_.end_reading();
  ledger_.reset(checksums());
  ledger_.expect(page, checksum);
  ledger_.settle();
}

void PageWriter::commit_checksums(std::span<const std::uint64_t> passed_digests) {
  if (!held_) return;
  const std::uint64_t digest_before = checksums().digest();
  for (const auto& [page, checksum] : held_->checksums) committed_.checksums.set(page, checksum);
  committed_.checksums.truncate(held_->head.pages);
  if (!committed_.recent.is_followed()) return;
  const auto pages = std::views::keys(held_->checksums);
  committed_.recent.add(digest_before, checksums().digest(), {pages.begin(), pages.end()},
                        passed_digests);
}

}  // namespace quorate::pages
