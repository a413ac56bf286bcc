#include "engines/sqlite/history/batch_history.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace quorate {
namespace {

constexpr std::size_t kHistoryMemoryBytes = 8UL * 1024 * 1024;
// Records go to the SpillFile, and come back, in steps of this size.
constexpr std::size_t kStepBytes = 256UL * 1024;
// The other kinds of records are the values of RowOperation.
constexpr char kDefinitionKind = 'S';
constexpr char kPresenceKind = 'P';
// Their `table` is TableMove::is_recorded.
constexpr char kRenameKind = 'R';
constexpr char kDropKind = 'X';

// Two byte strings follow it: the rows before and after, or a table's name and its definition or
// new name.
struct RecordHead {
  std::uint32_t kind;
  std::uint32_t table;
  std::uint32_t first_bytes;
  std::uint32_t second_bytes;
};

}  // namespace

BatchHistory::BatchHistory(const std::filesystem::path& database, HistorySettings settings)
    : sealed_settings_(settings),
      settings_(std::move(settings)),
      file_(database, kHistoryMemoryBytes) {}

void BatchHistory::begin_transaction() {
  cut_to(kept_size());
  wanted_.reset();
  new_items_.clear();
}

void BatchHistory::add_record(char kind, std::uint32_t table, std::string_view first,
                              std::string_view second) {
  const RecordHead head{.kind = static_cast<std::uint8_t>(kind),
                        .table = table,
                        .first_bytes = static_cast<std::uint32_t>(first.size()),
                        .second_bytes = static_cast<std::uint32_t>(second.size())};
  buffer_.append(reinterpret_cast<const char*>(&head), sizeof(head)).append(first).append(second);
  if (buffer_.size() >= kStepBytes) spill();
}

void BatchHistory::spill() {
  file_.write(spilled_, buffer_);
  spilled_ += buffer_.size();
  buffer_.clear();
  if (buffer_.capacity() > 4 * kStepBytes) buffer_.shrink_to_fit();
}

void BatchHistory::add_row(const std::shared_ptr<const HistoryTable>& table, RowOperation operation,
                           std::string_view before, std::string_view after) {
  // Searching only the latest ones keeps this quick. A table may be listed more than once.
  constexpr std::size_t kSearched = 16;
  const auto latest =
      tables_.end() - static_cast<std::ptrdiff_t>(std::min(tables_.size(), kSearched));
  const auto place =
      static_cast<std::size_t>(std::find(latest, tables_.end(), table) - tables_.begin());
  if (place == tables_.size()) tables_.push_back(table);
  add_record(static_cast<char>(operation), static_cast<std::uint32_t>(place), before, after);
}

void BatchHistory::add_definition(std::string_view table, std::string_view sql) {
  add_record(kDefinitionKind, 0, table, sql);
}

void BatchHistory::add_move(const TableMove& move) {
  add_record(move.to ? kRenameKind : kDropKind, move.is_recorded ? 1 : 0, move.from,
             move.to.value_or(""));
  if (move.is_recorded) pages::append_item(new_items_, pages::HistoryItem::gone, move.from);
}

void BatchHistory::add_presence() {
  add_record(kPresenceKind, 0, "", "");
}

void BatchHistory::set_settings(HistorySettings wanted) {
  pages::append_item(new_items_, pages::HistoryItem::settings, encode(wanted));
  wanted_ = std::move(wanted);
}

void BatchHistory::set_note(std::string_view key, std::optional<std::string_view> value) {
  if (!value) return pages::append_item(new_items_, pages::HistoryItem::removed_note, key);
  Encoder note;
  note.put(key);
  note.put(*value);
  pages::append_item(new_items_, pages::HistoryItem::note, note.take());
}

void BatchHistory::keep_transaction(const std::string& id, const std::string& user,
                                    std::vector<std::string> unrecorded) {
  if (has_changes())
    kept_.push_back({.id = id, .user = user, .unrecorded = std::move(unrecorded), .end = size()});
  kept_items_ += new_items_;
  new_items_.clear();
  if (!wanted_) return;
  settings_ = *std::exchange(wanted_, std::nullopt);
  ++settings_version_;
}

void BatchHistory::cut_to(std::uint64_t size) {
  spilled_ = std::min(spilled_, size);
  buffer_.resize(std::min<std::uint64_t>(buffer_.size(), size - spilled_));
}

void BatchHistory::discard() {
  if (!kept_items_.empty()) {
    settings_ = sealed_settings_;
    ++settings_version_;
  }
  clear();
}

void BatchHistory::clear() {
  kept_.clear();
  kept_items_.clear();
  begin_transaction();
  file_.clear();
  tables_.clear();
  blocks_ = {};
  next_kept_ = read_at_ = window_at_ = 0;
  window_ = std::string();
}

// The result is valid until the next call. No record lies in both the file and the buffer.
std::string_view BatchHistory::read(std::size_t size) {
  const std::uint64_t at = std::exchange(read_at_, read_at_ + size);
  if (at >= spilled_) return std::string_view(buffer_).substr(at - spilled_, size);
  if (at + size > window_at_ + window_.size()) {
    file_.read(at, std::min<std::uint64_t>(std::max(size, kStepBytes), spilled_ - at), window_);
    window_at_ = at;
  }
  return std::string_view(window_).substr(at - window_at_, size);
}

void BatchHistory::write_next_record() {
  const Kept& kept = kept_[next_kept_];
  if (read_at_ == (next_kept_ == 0 ? 0 : kept_[next_kept_ - 1].end)) {
    blocks_.begin(kept.id, kept.user);
    has_records_ = false;
  }
  RecordHead head{};
  std::memcpy(&head, read(sizeof(head)).data(), sizeof(head));
  const std::string_view both = read(std::size_t{head.first_bytes} + head.second_bytes);
  const std::string_view first = both.substr(0, head.first_bytes);
  const std::string_view second = both.substr(head.first_bytes);
  const bool is_move = head.kind == kRenameKind || head.kind == kDropKind;
  has_records_ |= !is_move;
  if (is_move) {
    blocks_.move({.from = first,
                  .to = head.kind == kRenameKind ? std::optional(second) : std::nullopt,
                  .is_recorded = head.table != 0});
  } else if (head.kind == kDefinitionKind) {
    blocks_.definition(first, second);
  } else if (head.kind != kPresenceKind) {
    blocks_.row(*tables_[head.table], static_cast<RowOperation>(head.kind), first, second);
  }
  if (read_at_ < kept.end) return;
  if (has_records_) blocks_.commit(kept.unrecorded);
  ++next_kept_;
}

std::string BatchHistory::take(std::size_t max_bytes) {
  std::string items;
  while (has_more() && (items.size() < max_bytes || items.empty())) {
    write_next_record();
    if (!has_more() || blocks_.size() >= HistoryBlockWriter::kBlockBytes)
      pages::append_item(items, pages::HistoryItem::block, blocks_.take());
  }
  if (has_more()) return items;
  if (!kept_items_.empty()) sealed_settings_ = settings_;
  items += kept_items_;
  clear();
  return items;
}

}  // namespace quorate
