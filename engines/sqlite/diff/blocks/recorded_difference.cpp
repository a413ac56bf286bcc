#include "engines/sqlite/diff/blocks/recorded_difference.hpp"

#include <algorithm>

#include "core/data/value_bytes.hpp"

namespace quorate::diff {

RecordedDifference::RecordedDifference(const TableDifference& table, const HistoryTable& recorded)
    : table_(table), recorded_(recorded), layout_(table.before.layout) {
  for (const HistoryColumn& column : recorded.columns) {
    if (column.is_generated) {
      // A record has these in the order of their definitions.
      const auto field = std::ranges::find(layout_.fields, std::optional<std::size_t>());
      if (field == layout_.fields.end()) throw UnreadableDatabase("a generated column is missing");
      *field = layout_.columns.size();
      layout_.columns.push_back(
          {.name = column.name, .affinity = affinity_of(column.type, recorded.is_strict)});
    }
    places_.push_back(column.is_row_id ? std::nullopt : layout_.find_column(column.name));
  }
}

std::string RecordedDifference::bytes_of(const DecodedRow* row) const {
  std::string bytes;
  if (row == nullptr) return bytes;
  const Value rowid = row->rowid;
  for (const std::optional<std::size_t>& place : places_)
    value_bytes::put(bytes, place ? row->values[*place] : rowid);
  return bytes;
}

void RecordedDifference::for_each_row(const Visit& visit) const {
  const TableDifference whole{
      .name = table_.name,
      .before = {.image = table_.before.image, .layout = layout_, .root = table_.before.root},
      .after = {.image = table_.after.image, .layout = layout_, .root = table_.after.root},
      .shared = table_.shared,
      .is_verbatim = true};
  whole.for_each_row([&](const DecodedRow* before, const DecodedRow* after) {
    const std::string was = bytes_of(before);
    const std::string is = bytes_of(after);
    if (was != is) visit(was, is);
    return true;
  });
}

}  // namespace quorate::diff
