#include "engines/sqlite/diff/files/hot_journal.hpp"
#include <string>
#include <string_view>

namespace quorate::diff {
namespace {

bool is_whole_journal_record(std::string_view record, const format::JournalHeader& header) {
  constexpr std::size_t kStride = 200;
  if (record.size() != header.record_bytes() || format::field_at(record, 0) == 0) return false;
  std::uint32_t sum = header.nonce;
  for (std::size_t at = header.page_bytes % kStride; at < header.page_bytes; at += kStride)
    sum += format::field_at(record, 4 + at, 1);
  return sum == format::field_at(record, 4 + header.page_bytes);
}

}  // namespace

std::optional<format::JournalHeader> read_journal_header(VolumeImage& image,
                                                         const InodeRow& journal,
                                                         std::uint64_t offset) {
  const std::string bytes = image.read(journal, offset, format::kRollbackHeaderBytes);
  if (bytes.size() != format::kRollbackHeaderBytes || !format::is_live_journal(bytes))
    return std::nullopt;
  const format::JournalHeader header = format::fields_of_journal(bytes);
  if (!format::is_page_size(header.page_bytes) ||
      header.sector_bytes < format::kRollbackHeaderBytes)
    return std::nullopt;
  return header;
}

PageOffsets index_journal(VolumeImage& image, const InodeRow& journal) {
  PageOffsets offsets;
  std::uint64_t at = 0;
  while (const std::optional<format::JournalHeader> header =
             read_journal_header(image, journal, at)) {
    const std::uint64_t sector = header->sector_bytes;
    at += sector;
    for (std::uint32_t count = 0; count < header->records; ++count) {
      const std::string record = image.read(journal, at, header->record_bytes());
      if (!is_whole_journal_record(record, *header)) return offsets;
      offsets[format::field_at(record, 0)] = at + 4;
      at += record.size();
    }
    at = (at + sector - 1) / sector * sector;
  }
  return offsets;
}

}  // namespace quorate::diff
