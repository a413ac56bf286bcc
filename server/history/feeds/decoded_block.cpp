#include "server/history/feeds/decoded_block.hpp"

#include <algorithm>
#include <utility>

#include "server/history/change_json.hpp"
#include "server/history/feeds/outgoing_text.hpp"

namespace quorate {

DecodedBlock::DecodedBlock(HistoryBlock block, SubscriberMemory& memory)
    : stored_(std::move(block)), memory_(memory), charge_(memory) {
  HistoryBlockReader reader(stored_.bytes);
  for (Kind kind = reader.next(); kind != Kind::end; kind = reader.next()) {
    Record& record = records_.emplace_back(Record{.kind = kind});
    record.moves_before = static_cast<std::uint32_t>(reader.moves().size());
    if (kind == Kind::malformed) break;
    if (kind == Kind::begin) {
      record.ordinal = reader.transaction().ordinal;
      record.first = reader.transaction().id;
      record.second = reader.transaction().user;
    } else if (kind == Kind::row || kind == Kind::definition) {
      record.table = reader.table().get();
      record.first = kind == Kind::row ? reader.before_bytes() : reader.table_name();
      record.second = kind == Kind::row ? reader.after_bytes() : reader.definition();
      if (std::ranges::find(tables_, reader.table()) == tables_.end())
        tables_.push_back(reader.table());
    }
  }
  for (const auto& [number, move] : reader.moves()) moves_.push_back(move);
  std::size_t bytes = sizeof(*this) + stored_.bytes.size() + records_.capacity() * sizeof(Record);
  for (const auto& table : tables_)
    bytes += sizeof(HistoryTable) + table->columns.capacity() * sizeof(HistoryColumn);
  charge_.set(bytes);
}

HistoryPlace DecodedBlock::next_place() const {
  return stored_.is_last ? HistoryPlace::after(stored_.place.index) : stored_.place.next();
}

bool DecodedBlock::has_only_rows() const {
  return !stored_.is_last && std::ranges::all_of(records_, [](const Record& record) {
    return record.kind == Kind::begin || record.kind == Kind::row;
  });
}

void DecodedBlock::append_row(std::string& out, std::size_t number, const RowImages& images,
                              IntegerStyle integers) const {
  const Record& row = records_[number];
  if (images.before.empty() != row.first.empty() || images.after.empty() != row.second.empty() ||
      row.bytes() >= kLargeTextBytes)
    return append_change(out, *row.table, images.before, images.after, integers);
  const std::lock_guard lock(mutex_);
  std::vector<std::string>& kept = json_.at(static_cast<std::size_t>(integers));
  if (number < kept.size() && !kept[number].empty()) {
    out += kept[number];
    return;
  }
  const std::size_t begin = out.size();
  append_change(out, *row.table, images.before, images.after, integers);
  if (!memory_.has_room()) return;
  if (kept.empty()) charge_.add(records_.size() * sizeof(std::string));
  kept.resize(records_.size());
  kept[number].assign(out, begin);
  charge_.add(kept[number].capacity());
}

void RowImages::decode(const DecodedBlock::Record& row) {
  const std::size_t columns = row.table->columns.size();
  decode_image(row.first, row.first.empty() ? 0 : columns, before);
  decode_image(row.second, row.second.empty() ? 0 : columns, after);
}

}  // namespace quorate
