#include "engines/sqlite/pages/layout/header_stamp.hpp"

#include "base/util/random_number.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::pages {
namespace {

constexpr std::size_t kStampedIndexField = kHeaderStampField;
constexpr std::size_t kStampedDigestField = kHeaderStampField + 8;
constexpr std::size_t kStampedIdField = kHeaderStampField + 16;

std::uint64_t wide_field_at(std::string_view page, std::size_t offset) {
  return std::uint64_t{format::field_at(page, offset)} << 32 | format::field_at(page, offset + 4);
}

// There is no room for a checksum of its own, so the state's id is stored XORed with it.
std::uint32_t checksum_of_header_stamp(std::string_view page) {
  return static_cast<std::uint32_t>(
      checksum_of(0, page.substr(kHeaderStampField, kStampedIdField - kHeaderStampField)));
}

}  // namespace

std::uint64_t new_state_id(const PageLayout& layout) {
  const std::uint64_t number = random_number();
  return layout.policy().has_own_table ? number : static_cast<std::uint32_t>(number);
}

void put_header_stamp(std::string& first_page, const OwnRow& row) {
  format::set_field(first_page, kStampedIndexField, 8, row.progress.applied.index);
  format::set_field(first_page, kStampedDigestField, 8, row.pages_digest);
  format::set_field(first_page, kStampedIdField, 4,
                    row.state_id ^ checksum_of_header_stamp(first_page));
}

std::optional<OwnRow> load_header_stamp(std::string_view first_page) {
  const std::string_view stamp = first_page.substr(kHeaderStampField, kHeaderStampBytes);
  if (stamp.find_first_not_of('\0') == std::string_view::npos) return std::nullopt;
  OwnRow row;
  row.progress.applied.index = index_in_header(first_page);
  row.pages_digest = wide_field_at(first_page, kStampedDigestField);
  row.state_id =
      format::field_at(first_page, kStampedIdField) ^ checksum_of_header_stamp(first_page);
  row.format = ClusterFormat::databases;
  return row;
}

void throw_missing_stamp() {
  throw_damage("its header has no stamp, so another program has written it");
}

std::uint64_t index_in_header(std::string_view first_page) {
  return wide_field_at(first_page, kStampedIndexField);
}

OwnRow with_header_stamp(OwnRow row, const OwnRow& stamp) {
  row.progress.applied.index = stamp.progress.applied.index;
  row.pages_digest = stamp.pages_digest;
  row.state_id = stamp.state_id;
  row.format = stamp.format;
  return row;
}

// https://sqlite.org/fileformat.html#the_database_header
std::string empty_first_page() {
  constexpr std::uint32_t kNewPageBytes = 4'096;
  constexpr std::uint32_t kPayloadFractions = 0x40'20'20;
  constexpr std::uint32_t kSchemaFormat = 4;
  constexpr std::uint32_t kUtf8 = 1;
  std::string page(format::kDatabaseMagic);
  page.resize(format::kHeaderBytes);
  page += empty_leaf({.page_bytes = kNewPageBytes, .usable_bytes = kNewPageBytes});
  page.resize(kNewPageBytes);
  format::set_field(page, 16, 2, kNewPageBytes);
  format::set_field(page, 21, 3, kPayloadFractions);
  format::set_field(page, format::kPageCountField, 4, 1);
  format::set_field(page, 44, 4, kSchemaFormat);
  format::set_field(page, 56, 4, kUtf8);
  clear_local_fields(page);
  return page;
}

}  // namespace quorate::pages
