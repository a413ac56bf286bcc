#include "server/changes/event_writer.hpp"

#include <algorithm>

#include "server/history/change_json.hpp"

namespace quorate {

bool EventWriter::wants(std::string_view table, std::uint64_t index) const {
  return interest_.has_table(table) && (!rights_ || settings_->shows(*rights_, table, index));
}

Result<void> EventWriter::write(const DecodedBlock& block, std::string& out) {
  using Kind = DecodedBlock::Kind;
  const HistoryBlock& stored = block.stored();
  const std::vector<DecodedBlock::Record>& records = block.records();
  Rows rows;
  for (std::size_t i = 0; i < records.size() && !is_full(); ++i) {
    const DecodedBlock::Record& record = records[i];
    switch (record.kind) {
      case Kind::begin:
        transaction_ = {.id = record.first, .user = record.second, .ordinal = record.ordinal};
        break;
      case Kind::row:
        if (Result<void> written = write_row(block, i, rows, out); !written) return written;
        break;
      case Kind::definition: note_definition(record, stored.place.index); break;
      case Kind::commit:
        write_commit(stored, stored.is_last && i + 1 == records.size(), out);
        break;
      case Kind::restore: write_restore(stored, out); break;
      default:
        return fail(ErrorCode::corrupt, "The history of this node is malformed at index " +
                                            std::to_string(stored.place.index) + ".");
    }
  }
  return {};
}

Result<void> EventWriter::write_row(const DecodedBlock& block, std::size_t number, Rows& rows,
                                    std::string& out) {
  const FeedPosition before{.entry = block.stored().place.index,
                            .transactions = transaction_.ordinal};
  if (before < position_) return {};
  const DecodedBlock::Record& record = block.records()[number];
  if (record.table != rows.table) {
    rows.table = record.table;
    rows.is_wanted = wants(rows.table->name, before.entry);
    if (rows.is_wanted) {
      Result<BoundFilters> filters = interest_.matcher.bind(*rows.table);
      if (!filters) return fail(filters);
      rows.filters = std::move(*filters);
    }
  }
  if (!rows.is_wanted) return {};
  if (!interest_.matcher.filters().empty()) {
    RowImages& images = rows.images;
    images.decode(record);
    const bool was_in = rows.filters.matches(images.before);
    const bool is_in = rows.filters.matches(images.after);
    if (!was_in && !is_in) return {};
    // A row that enters the filter is an insert, and one that leaves it a delete.
    if (was_in != is_in && !images.before.empty() && !images.after.empty()) {
      (is_in ? images.before : images.after).clear();
      begin_change(block.stored(), out);
      append_change(out, *rows.table, images.before, images.after, format_.integers);
      return {};
    }
  }
  begin_change(block.stored(), out);
  block.append_row(out, number, format_.integers);
  return {};
}

void EventWriter::begin_change(const HistoryBlock& block, std::string& out) {
  if (std::exchange(is_open_, true)) {
    out += ',';
    return;
  }
  open_at_ = out.size();
  begin_event("transaction", out);
  append_transaction_members(out, transaction_, block.place.index, block.time_us);
  out += R"(,"changes":[)";
}

void EventWriter::note_definition(const DecodedBlock::Record& record, std::uint64_t index) {
  ++definition_count_;
  // That a table is gone is shown to all who could read it.
  constexpr std::uint64_t kAfterAll = std::numeric_limits<std::int64_t>::max();
  // So is a table that takes its name in the same entry, but not one that has it only in between.
  if (!wants(record.first, record.second.empty() ? kAfterAll : index + 1)) return;
  if (record.second.empty() && !wants(record.first, index))
    std::erase_if(definitions_, [&record](const auto& each) { return each.table == record.first; });
  definitions_.push_back({.number = definition_count_,
                          .table = std::string(record.first),
                          .sql = std::string(record.second)});
}

void EventWriter::write_commit(const HistoryBlock& block, bool ends_entry, std::string& out) {
  const std::uint64_t index = block.place.index;
  const std::uint32_t count = std::exchange(definition_count_, 0);
  // The position after so many of the transaction's definitions.
  const auto after = [&](std::uint32_t definitions) -> FeedPosition {
    if (definitions < count)
      return {.entry = index, .transactions = transaction_.ordinal, .events = definitions + 1};
    if (ends_entry) return FeedPosition::after(index);
    return {.entry = index, .transactions = transaction_.ordinal + 1};
  };
  if (std::exchange(is_open_, false)) {
    out += ']';
    end_event(after(0), out);
  }
  for (const Definition& definition : std::exchange(definitions_, {})) {
    if (is_full()) return;
    // A position within the entry may stand for its end.
    const FeedPosition before{
        .entry = index, .transactions = transaction_.ordinal, .events = definition.number};
    if (before < position_) continue;
    begin_event("definition", out);
    append_transaction_members(out, transaction_, index, block.time_us);
    append_json_string(out += R"(,"table":)", definition.table);
    out += R"(,"sql":)";
    if (definition.sql.empty()) {
      out += "null";
    } else {
      append_json_string(out, definition.sql);
    }
    end_event(after(definition.number), out);
    is_redefined_ = true;
  }
  position_ = std::max(position_, after(count));
}

void EventWriter::write_restore(const HistoryBlock& block, std::string& out) {
  const FeedPosition position = FeedPosition::after(block.place.index);
  if (position <= position_) return;
  begin_event("restore", out);
  append_json_integer(out += R"("index":)", block.place.index);
  append_json_string(out += R"(,"time":)", history_time_text(block.time_us));
  end_event(position, out);
  is_redefined_ = true;
}

void EventWriter::begin_event(std::string_view type, std::string& out) {
  if (format_.is_stream) out += "data: ";
  if (!format_.is_stream && has_written_) out += ',';
  out.append(R"({"type":")").append(type).append("\",");
}

void EventWriter::end_event(FeedPosition position, std::string& out) {
  const std::string text = to_string(position) + format_.mark;
  out.append(R"(,"position":")").append(text).append("\"}");
  if (format_.is_stream) out.append("\nid: ").append(text).append("\n\n");
  position_ = position;
  has_written_ = true;
  ++events_;
}

void EventWriter::write_plain(std::string_view members, std::string& out) {
  if (format_.is_stream) out += "data: ";
  if (!format_.is_stream && has_written_) out += ',';
  out.append("{").append(members).append(format_.is_stream ? "}\n\n" : "}");
  has_written_ = true;
}

void EventWriter::skip_to(std::uint64_t entry) {
  if (!is_full()) position_ = std::max(position_, FeedPosition{.entry = entry});
}

void EventWriter::note_sent() {
  open_at_ = std::string::npos;
}

bool EventWriter::take_back_open_event(std::string& out) {
  if (!is_open_) return true;
  if (open_at_ == std::string::npos) return false;
  out.resize(open_at_);
  is_open_ = false;
  return true;
}

}  // namespace quorate
