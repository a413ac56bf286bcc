#include "engines/sqlite/diff/row_decoder.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <optional>
#include <string_view>

#include "base/data/value_bytes.hpp"
#include "base/util/running_digest.hpp"
#include "engines/sqlite/diff/stored_text.hpp"
#include "engines/sqlite/history/added_default.hpp"

namespace quorate::diff {
namespace {

// The serial types of https://sqlite.org/fileformat.html#record_format.
constexpr std::uint64_t kSerialReal = 7;
constexpr std::uint64_t kSerialOne = 9;
constexpr std::uint64_t kSerialBlob = 12;
constexpr std::uint64_t kMaxRecordHeaderBytes = 128UL * 1024;
constexpr std::uint64_t kMaxShortValueBytes = 4'096;

std::uint64_t size_of_serial(std::uint64_t type) {
  constexpr std::array<std::uint8_t, kSerialBlob> kSizes{0, 1, 2, 3, 4, 6, 8, 8};
  return type < kSerialBlob ? kSizes.at(type) : (type - kSerialBlob) / 2;
}

Value value_of_serial(std::uint64_t type, std::string bytes, StoredEncoding encoding) {
  if (type >= kSerialBlob && type % 2 == 0) return Blob{std::move(bytes)};
  if (type >= kSerialBlob) return text_from_stored(std::move(bytes), encoding);
  if (type == 0 || type > kSerialOne) return Null{};
  if (bytes.empty()) return std::int64_t{type == kSerialOne ? 1 : 0};
  std::uint64_t bits = (bytes.front() & 0x80) != 0 ? UINT64_MAX : 0;
  for (const char byte : bytes) bits = bits << 8U | static_cast<unsigned char>(byte);
  if (type != kSerialReal) return static_cast<std::int64_t>(bits);
  const auto real = std::bit_cast<double>(bits);
  return std::isnan(real) ? Value() : Value(real);
}

Value digest_of_serial(std::uint64_t type, RecordBytes& record) {
  RunningDigest digest;
  while (digest.size() < size_of_serial(type)) {
    const std::string_view bytes = record.take_some(size_of_serial(type) - digest.size());
    digest.add(bytes.data(), bytes.size());
  }
  return Blob{to_string(digest.digest()) + std::to_string(type)};
}

}  // namespace

RowDecoder::RowDecoder(const DatabaseImage& image, const RowLayout& layout,
                       const std::vector<std::string>& columns)
    : image_(image), layout_(layout), width_(columns.size()) {
  for (const RowLayout::Column& column : layout.columns)
    places_.push_back(std::ranges::find(columns, column.name) - columns.begin());
}

const Value& RowDecoder::default_of(std::size_t column) {
  const RowLayout::Column& declared = layout_.columns[column];
  const auto [known, is_new] = defaults_.try_emplace(column);
  if (is_new && !declared.default_sql.empty())
    known->second = read_added_default(declared.default_sql, declared.affinity);
  return known->second;
}

void RowDecoder::decode(const TreeCell& cell, DecodedRow& row) {
  row.rowid = cell.rowid;
  row.bytes = cell.size;
  row.values.resize(width_);
  row.omitted.clear();
  std::string_view types = cell.local;
  const std::uint64_t header_bytes = take_varint(types);
  if (header_bytes > kMaxRecordHeaderBytes) throw UnreadableDatabase("a row is malformed");
  RecordBytes record(image_, cell);
  const std::string header = record.take(header_bytes);
  types = header;
  take_varint(types);
  for (const std::optional<std::size_t>& column : layout_.fields) {
    if (types.empty()) {
      if (column) row.values[places_[*column]] = default_of(*column);
      continue;
    }
    const std::uint64_t type = take_varint(types);
    const std::uint64_t size = size_of_serial(type);
    const bool is_omitted = cell.size > DecodedRow::kMaxWholeBytes && size > kMaxShortValueBytes;
    Value value = is_omitted ? digest_of_serial(type, record)
                             : value_of_serial(type, record.take(size), image_.encoding());
    if (!column) continue;
    // SQLite stores a whole number in a REAL column as an integer.
    const auto* const integer = std::get_if<std::int64_t>(&value);
    if (integer != nullptr && layout_.columns[*column].affinity == Affinity::real)
      value = static_cast<double>(*integer);
    if (is_omitted) row.omitted[places_[*column]] = size;
    row.values[places_[*column]] = std::move(value);
  }
  if (layout_.is_keyed_by_rowid) row.values[places_[layout_.key.front().column]] = cell.rowid;
}

std::string RowDecoder::identity(const DecodedRow& row) const {
  constexpr std::size_t kMaxPlainBytes = 32;
  std::string bytes;
  for (std::size_t part = 0; part < layout_.key.size(); ++part) {
    value_bytes::put(bytes, key_part(row, part));
    if (std::holds_alternative<Null>(key_part(row, part))) value_bytes::put(bytes, row.rowid);
  }
  return bytes.size() <= kMaxPlainBytes ? bytes : to_string(digest_of(bytes));
}

}  // namespace quorate::diff
