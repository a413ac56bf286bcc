#include "core/history/history_block.hpp"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

using value_bytes::put_number;
using value_bytes::take_bytes;
using value_bytes::take_number;

// The first byte of each record.
constexpr char kTableRecord = 'L';
constexpr char kBeginRecord = 'T';
constexpr char kInsertRecord = 'I';
constexpr char kUpdateRecord = 'U';
constexpr char kDeleteRecord = 'D';
constexpr char kDefinitionRecord = 'S';
constexpr char kCommitRecord = 'C';
constexpr char kRestoreRecord = 'R';

// A column's flags share a number with its position in the key.
constexpr std::uint64_t kIsGenerated = 1;
constexpr std::uint64_t kIsRowId = 2;
constexpr std::uint64_t kKeyPositionUnit = 4;

// Earlier releases refuse a record of a new kind. So moves are written as a table without columns
// that no row refers to, with this in place of `is_strict`, and their fields in place of the name.
constexpr std::uint64_t kHoldsMoves = 2;
constexpr std::uint64_t kWasRecorded = 1;
constexpr std::uint64_t kWasRenamed = 2;

void put_sized(std::string& out, std::string_view bytes) {
  put_number(out, bytes.size());
  out += bytes;
}

}  // namespace

std::vector<std::size_t> key_of(const HistoryTable& table, const RowImage& row) {
  std::vector<std::size_t> places;
  bool has_null = false;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    if (table.columns[i].key_position == 0) continue;
    places.push_back(i);
    has_null = has_null || (i < row.size() && std::holds_alternative<Null>(row[i]));
  }
  std::ranges::sort(places, {}, [&table](std::size_t i) { return table.columns[i].key_position; });
  if ((places.empty() || has_null) && !table.columns.empty() && table.columns.back().is_row_id)
    places.push_back(table.columns.size() - 1);
  return places;
}

std::string_view to_string(RowOperation operation) {
  if (operation == RowOperation::insert) return "insert";
  return operation == RowOperation::update ? "update" : "delete";
}

void decode_image(std::string_view bytes, std::size_t columns, RowImage& values) {
  values.assign(columns, Null{});
  for (ValueView& value : values) {
    if (!value_bytes::take(bytes, value)) return;
  }
}

HistoryBlockReader::Record HistoryBlockReader::next() {
  const auto checked = [this](bool is_read, Record record) {
    if (!is_read) rest_ = "?";
    return is_read ? record : Record::malformed;
  };
  while (!rest_.empty()) {
    const char kind = rest_.front();
    rest_.remove_prefix(1);
    switch (kind) {
      case kTableRecord:
        if (read_table()) continue;
        return checked(false, Record::malformed);
      case kBeginRecord: return checked(read_begin(), Record::begin);
      case kInsertRecord: return checked(read_row(RowOperation::insert), Record::row);
      case kUpdateRecord: return checked(read_row(RowOperation::update), Record::row);
      case kDeleteRecord: return checked(read_row(RowOperation::remove), Record::row);
      case kDefinitionRecord: return checked(read_definition(), Record::definition);
      case kCommitRecord: return checked(read_commit(), Record::commit);
      case kRestoreRecord: return Record::restore;
      default: return checked(false, Record::malformed);
    }
  }
  return Record::end;
}

bool HistoryBlockReader::read_table() {
  std::string_view name;
  std::uint64_t is_strict = 0;
  std::uint64_t columns = 0;
  if (!take_bytes(rest_, name) || !take_number(rest_, is_strict) || !take_number(rest_, columns))
    return false;
  if (is_strict == kHoldsMoves) return columns == 0 && read_moves(name);
  HistoryTable table{
      .name = std::string(name), .is_strict = is_strict != 0, .moves_before = moves_before_};
  for (std::uint64_t i = 0; i < columns; ++i) {
    std::string_view type;
    std::string_view collation;
    std::uint64_t flags = 0;
    if (!take_bytes(rest_, name) || !take_bytes(rest_, type) || !take_bytes(rest_, collation) ||
        !take_number(rest_, flags))
      return false;
    table.columns.push_back({.name = std::string(name),
                             .type = std::string(type),
                             .collation = std::string(collation.empty() ? "BINARY" : collation),
                             .key_position = static_cast<std::uint32_t>(flags / kKeyPositionUnit),
                             .is_generated = (flags & kIsGenerated) != 0,
                             .is_row_id = (flags & kIsRowId) != 0});
  }
  tables_.emplace(tables_.size(), std::make_shared<const HistoryTable>(std::move(table)));
  return true;
}

bool HistoryBlockReader::read_moves(std::string_view bytes) {
  tables_.emplace(tables_.size(), nullptr);
  std::uint64_t number = 0;
  if (!take_number(bytes, number)) return false;
  moves_before_ = static_cast<std::uint32_t>(number);
  if (bytes.empty()) return true;
  TableMove& move = moves_[moves_before_];
  if (!take_number(bytes, number) || !take_bytes(bytes, move.from)) return false;
  move.is_recorded = (number & kWasRecorded) != 0;
  return (number & kWasRenamed) == 0 || take_bytes(bytes, move.to.emplace());
}

bool HistoryBlockReader::read_definition() {
  if (!take_bytes(rest_, table_name_) || !take_bytes(rest_, definition_)) return false;
  table_ = std::make_shared<const HistoryTable>(
      HistoryTable{.name = std::string(table_name_), .moves_before = moves_before_});
  return true;
}

bool HistoryBlockReader::read_begin() {
  std::uint64_t number = 0;
  if (!take_bytes(rest_, transaction_.id) || !take_bytes(rest_, transaction_.user) ||
      !take_number(rest_, number))
    return false;
  transaction_.ordinal = static_cast<std::uint32_t>(number / 2);
  transaction_.is_continued = number % 2 != 0;
  return true;
}

bool HistoryBlockReader::read_row(RowOperation operation) {
  std::uint64_t number = 0;
  if (!take_number(rest_, number)) return false;
  const auto found = tables_.find(number);
  if (found == tables_.end() || !found->second) return false;
  if (table_ != found->second) table_ = found->second;
  table_name_ = table_->name;
  operation_ = operation;
  before_.bytes = after_.bytes = {};
  before_.is_decoded = after_.is_decoded = false;
  return (operation == RowOperation::insert || take_bytes(rest_, before_.bytes)) &&
         (operation == RowOperation::remove || take_bytes(rest_, after_.bytes));
}

bool HistoryBlockReader::read_commit() {
  std::uint64_t count = 0;
  if (!take_number(rest_, count)) return false;
  unrecorded_.clear();
  for (std::uint64_t i = 0; i < count; ++i) {
    if (!take_bytes(rest_, unrecorded_.emplace_back())) return false;
  }
  return true;
}

const RowImage& HistoryBlockReader::decoded(Image& image) const {
  if (!std::exchange(image.is_decoded, true))
    decode_image(image.bytes, image.bytes.empty() ? 0 : table_->columns.size(), image.values);
  return image.values;
}

void HistoryBlockWriter::begin(std::string_view id, std::string_view user) {
  id_ = id;
  user_ = user;
  is_introduced_ = is_continued_ = false;
}

void HistoryBlockWriter::introduce_transaction() {
  if (std::exchange(is_introduced_, true)) return;
  if (block_.empty() && moves_ != 0) put_moves(nullptr);
  block_ += kBeginRecord;
  put_sized(block_, id_);
  put_sized(block_, user_);
  put_number(block_, 2 * std::uint64_t{ordinal_} + (std::exchange(is_continued_, true) ? 1 : 0));
}

std::size_t HistoryBlockWriter::number_of(const HistoryTable& table) {
  const auto found = std::ranges::find(tables_, &table);
  if (found != tables_.end()) return static_cast<std::size_t>(found - tables_.begin());
  block_ += kTableRecord;
  put_sized(block_, table.name);
  put_number(block_, table.is_strict ? 1 : 0);
  put_number(block_, table.columns.size());
  for (const HistoryColumn& column : table.columns) {
    put_sized(block_, column.name);
    put_sized(block_, column.type);
    put_sized(block_, column.collation == "BINARY" ? "" : std::string_view(column.collation));
    put_number(block_, column.key_position * kKeyPositionUnit +
                           (column.is_generated ? kIsGenerated : 0) +
                           (column.is_row_id ? kIsRowId : 0));
  }
  tables_.push_back(&table);
  return tables_.size() - 1;
}

void HistoryBlockWriter::row(const HistoryTable& table, RowOperation operation,
                             std::string_view before, std::string_view after) {
  introduce_transaction();
  const std::size_t number = number_of(table);
  if (operation == RowOperation::update) {
    block_ += kUpdateRecord;
  } else {
    block_ += operation == RowOperation::insert ? kInsertRecord : kDeleteRecord;
  }
  put_number(block_, number);
  if (operation != RowOperation::insert) put_sized(block_, before);
  if (operation != RowOperation::remove) put_sized(block_, after);
}

void HistoryBlockWriter::definition(std::string_view table, std::string_view sql) {
  introduce_transaction();
  block_ += kDefinitionRecord;
  put_sized(block_, table);
  put_sized(block_, sql);
}

void HistoryBlockWriter::commit(const std::vector<std::string>& unrecorded) {
  introduce_transaction();
  block_ += kCommitRecord;
  put_number(block_, unrecorded.size());
  for (const std::string& table : unrecorded) put_sized(block_, table);
  ++ordinal_;
}

void HistoryBlockWriter::restore() {
  block_ += kRestoreRecord;
}

void HistoryBlockWriter::move(const TableMove& move) {
  ++moves_;
  std::ranges::fill(tables_, nullptr);
  put_moves(&move);
}

// Without a move, it only tells how many the entry's earlier blocks have.
void HistoryBlockWriter::put_moves(const TableMove* last) {
  std::string fields;
  put_number(fields, moves_);
  if (last != nullptr) {
    put_number(fields, (last->is_recorded ? kWasRecorded : 0) + (last->to ? kWasRenamed : 0));
    put_sized(fields, last->from);
    if (last->to) put_sized(fields, *last->to);
  }
  block_ += kTableRecord;
  put_sized(block_, fields);
  put_number(block_, kHoldsMoves);
  put_number(block_, 0);
  tables_.push_back(nullptr);
}

std::string HistoryBlockWriter::take() {
  tables_.clear();
  is_introduced_ = false;
  return std::exchange(block_, {});
}

}  // namespace quorate
