#include "engines/sqlite/undo/undo_report.hpp"

#include <utility>

namespace quorate {
namespace {

std::string block_with_key(const HistoryTable& table, const RowImage& row) {
  RowImage key(row.size());
  for (const std::size_t place : key_of(table, row)) key[place] = row[place];
  std::string bytes;
  for (const ValueView& value : key) put_view(bytes, value);
  HistoryBlockWriter block;
  block.row(table, RowOperation::insert, {}, bytes);
  return block.take();
}

void list_changes(NetChanges& changes, UndoReport& report) {
  for (const auto& table : changes.tables()) report.tables.push_back({.name = table->name});
  HistoryBlockWriter block;
  std::size_t listed = 0;
  changes.for_each(NetChanges::Rows::all, false, [&](const NetChange& change) {
    UndoReport::Table& table = report.tables[change.table];
    const RowOperation other = change.after.empty() ? RowOperation::insert : RowOperation::update;
    ++(change.before.empty()  ? table.deleted
       : change.after.empty() ? table.inserted
                              : table.updated);
    const std::size_t bytes = block.size() + change.before_bytes.size() + change.after_bytes.size();
    if (listed == UndoReport::kListedRows || bytes > UndoReport::kListedBytes) return;
    ++listed;
    block.row(*changes.tables()[change.table], change.before.empty() ? RowOperation::remove : other,
              change.after_bytes, change.before_bytes);
  });
  report.changes = block.take();
  std::erase_if(report.tables, [](const UndoReport::Table& table) {
    return table.inserted + table.updated + table.deleted == 0;
  });
}

void list_conflicts(NetChanges& changes, UndoReport& report) {
  std::size_t bytes = 0;
  report.conflicts_total = changes.conflicts();
  changes.for_first_conflicts(
      UndoReport::kListedRows, [&](const NetChange& change, RowConflict conflict) {
        const bool is_earlier_key = change.after.empty() || conflict.reason == "key_taken";
        std::string key = block_with_key(*changes.tables()[change.table],
                                         is_earlier_key ? change.before : change.after);
        if (bytes + key.size() + conflict.detail.size() > UndoReport::kListedBytes) return;
        bytes += key.size() + conflict.detail.size();
        report.conflicts.push_back({.reason = std::move(conflict.reason),
                                    .detail = std::move(conflict.detail),
                                    .key = std::move(key)});
      });
}

}  // namespace

void describe_reversal(NetChanges& changes, UndoReport& report) {
  list_changes(changes, report);
  list_conflicts(changes, report);
}

}  // namespace quorate
