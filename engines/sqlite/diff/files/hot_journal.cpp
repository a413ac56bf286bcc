#include "engines/sqlite/diff/files/hot_journal.hpp"
#include <string>
#include <string_view>

namespace quorate::diff {
namespace {

// A record is a page's number, its bytes, and this checksum.
bool is_whole_journal_record(std::string_view record, const JournalHeader& header) {
  constexpr std::size_t kStride = 200;
  if (record.size() != header.page_bytes + 8 || field_at(record, 0) == 0) return false;
  std::uint32_t sum = header.nonce;
  for (std::size_t at = header.page_bytes % kStride; at < header.page_bytes; at += kStride)
    sum += field_at(record, 4 + at, 1);
  return sum == field_at(record, 4 + header.page_bytes);
}

}  // namespace

std::optional<JournalHeader> read_journal_header(VolumeImage& image, const InodeRow& journal,
                                                 std::uint64_t offset) {
  constexpr std::size_t kBytes = 28;
  const std::string bytes = image.read(journal, offset, kBytes);
  if (bytes.size() != kBytes || !bytes.starts_with("\xD9\xD5\x05\xF9\x20\xA1\x63\xD7"))
    return std::nullopt;
  const JournalHeader header{.records = field_at(bytes, 8),
                             .nonce = field_at(bytes, 12),
                             .pages = field_at(bytes, 16),
                             .sector_bytes = field_at(bytes, 20),
                             .page_bytes = field_at(bytes, 24)};
  if (!is_page_size(header.page_bytes) || header.sector_bytes < kBytes) return std::nullopt;
  return header;
}

PageOffsets index_journal(VolumeImage& image, const InodeRow& journal) {
  PageOffsets offsets;
  std::uint64_t at = 0;
  while (const std::optional<JournalHeader> header = read_journal_header(image, journal, at)) {
    const std::uint64_t sector = header->sector_bytes;
    at += sector;
    for (std::uint32_t count = 0; count < header->records; ++count) {
      const std::string record = image.read(journal, at, header->page_bytes + 8);
      if (!is_whole_journal_record(record, *header)) return offsets;
      offsets[field_at(record, 0)] = at + 4;
      at += record.size();
    }
    at = (at + sector - 1) / sector * sector;
  }
  return offsets;
}

}  // namespace quorate::diff
