#include "engines/sqlite/undo/row_lineage.hpp"

#include <algorithm>

#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/stored_blocks.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"
#include "engines/sqlite/undo/undo_id.hpp"

namespace quorate {
namespace {

using RecordKind = HistoryBlockReader::Record;

// A renamed table is recorded as gone and as new. Renaming a parent also redefines its children.
void note_renames(std::vector<FollowedKey>& keys, const TableNames& defined) {
  for (FollowedKey& key : keys) {
    if (!defined.contains(key.child.reader.table().name)) continue;
    key.child.coverage = Coverage::broken;
    if (defined.contains(key.parent.reader.table().name)) key.parent.coverage = Coverage::broken;
  }
}

void break_coverage(const std::vector<FollowedKey::End*>& ends) {
  for (FollowedKey::End* end : ends) end->coverage = Coverage::broken;
}

std::string key_or_empty(const HistoryTable& table, const RowImage& row) {
  return row.empty() ? std::string() : key_bytes(table, row);
}

}  // namespace

RowLineage::RowLineage(std::vector<FollowedKey>& keys, NetChanges& changes,
                       const UndoTarget& target, const UndoContext& context)
    : keys_(keys),
      changes_(changes),
      target_(target),
      context_(context),
      lives_(changes.scratch(),
             [this](std::int64_t track, std::string_view value) { return rely_on(track, value); }) {
  for (const auto& table : changes.tables()) add_table(table->name);
  const HistorySettings settings = context.stored.head().settings;
  const std::uint64_t index = target.place.index;
  for (FollowedKey& key : keys) {
    for (FollowedKey::End* end : {&key.child, &key.parent}) {
      const std::string& name = end->reader.table().name;
      if (Table* const table = add_table(name)) table->ends.push_back(end);
      if (end->table || settings.since(name).value_or(index) < index)
        end->coverage = Coverage::complete;
    }
  }
  find_exchanged_rows();
  survey();
}

RowLineage::Table* RowLineage::find(std::string_view name) {
  const auto found = tables_.find(name);
  return found == tables_.end() ? nullptr : &found->second;
}

RowLineage::Table* RowLineage::add_table(const std::string& name) {
  if (Table* const known = find(name)) return known;
  const std::int64_t number = next_number_++;
  Connection& connection = context_.connection;
  const std::optional<ListedTable> listed = find_table(connection.handle(), name);
  if (!listed || !can_have_history(*listed)) return nullptr;
  Table table{.number = number,
              .reader = {connection, {.child = name, .parent = name}, ReferenceReader::End::child}};
  return &tables_.emplace(name, std::move(table)).first->second;
}

void RowLineage::want(const NetChange& change) {
  const HistoryTable& layout = *changes_.tables()[change.table];
  for (const RowImage* row : {&change.before, &change.after}) {
    if (!row->empty())
      wanted_keys_.add(static_cast<std::int64_t>(change.table), key_bytes(layout, *row));
  }
  wants_keys_ = true;
}

// A row that the transaction deleted and inserted again is another one if a parent is, or if the
// transaction is an undo, which does that only to exchange rows.
void RowLineage::find_exchanged_rows() {
  const auto for_each_lookalike = [this](const NetChanges::Visitor& visit) {
    changes_.for_each(NetChanges::Rows::replaced, false, [&](const NetChange& change) {
      const auto& layout = changes_.tables()[change.table];
      Table* const table = find(layout->name);
      if (table == nullptr) return;
      table->reader.use(layout);
      if (table->reader.print_of(change.before) == table->reader.print_of(change.after))
        visit(change);
    });
  };
  const auto is_within = [](const FollowedKey& key) { return key.child.table && key.parent.table; };
  if (!undone_tag_in(target_.transaction_id) && std::ranges::none_of(keys_, is_within)) return;
  for_each_lookalike([this](const NetChange& change) { want(change); });
  if (!wants_keys_) return;
  read({}, Extent::transaction);
  for_each_lookalike([this](const NetChange& change) {
    const std::string key = key_bytes(*changes_.tables()[change.table], change.after);
    if (lives_.was_exchanged(static_cast<std::int64_t>(change.table), key))
      changes_.note_exchanged(change.id);
  });
  wanted_keys_ = {};
  wants_keys_ = false;
}

void RowLineage::note_breaks(RecordKind kind, const HistoryBlockReader& record) {
  const auto lose = [this](std::string_view name) {
    if (const Table* const table = find(name)) break_coverage(table->ends);
  };
  if (kind == RecordKind::definition && record.definition().empty()) lose(record.table_name());
  if (kind == RecordKind::commit) std::ranges::for_each(record.unrecorded(), lose);
}

// A key at which there were only updates still has the row that the transaction left there.
void RowLineage::survey() {
  ValueFilter stirred;
  bool has_stirred = false;
  TableNames defined;
  bool has_gone = false;
  bool is_undo = false;
  const std::int64_t tag = transaction_tag(target_.transaction_id);
  for_each_later_record(context_, target_, [&](RecordKind kind, HistoryBlockReader& record) {
    note_breaks(kind, record);
    if (kind == RecordKind::begin) {
      const std::optional<std::int64_t> undone = undone_tag_in(record.transaction().id);
      is_undo = undone.has_value();
      was_undone_ |= undone == tag;
    }
    if (kind == RecordKind::definition) {
      defined.emplace(record.table_name());
      has_gone |= record.definition().empty();
    }
    if (kind == RecordKind::commit) {
      if (std::exchange(has_gone, false)) note_renames(keys_, defined);
      defined.clear();
    }
    const Table* const table = kind == RecordKind::row ? find(record.table_name()) : nullptr;
    if (table == nullptr || table->number >= std::ssize(changes_.tables())) return;
    const std::string key = key_or_empty(*record.table(), record.after());
    if (key.empty() || (!is_undo && key == key_or_empty(*record.table(), record.before()))) return;
    stirred.add(table->number, key);
    has_stirred = true;
  });
  if (!has_stirred) return;
  if (was_undone_)
    changes_.for_each(NetChanges::Rows::deleted, false, [this](auto& change) { want(change); });
  changes_.for_each(NetChanges::Rows::not_deleted, false, [&](const NetChange& change) {
    const std::string key = key_bytes(*changes_.tables()[change.table], change.after);
    if (stirred.may_have(static_cast<std::int64_t>(change.table), key)) want(change);
  });
}

void RowLineage::trace(const Matters& matters) {
  if (matters || wants_keys_) return read(matters, Extent::history);
  lives_.clear();
}

void RowLineage::read(const Matters& matters, Extent extent) {
  constexpr int kMostReadings = 4;
  matters_ = matters;
  const auto visit = [&](RecordKind kind, HistoryBlockReader& record) {
    if (kind == RecordKind::commit) {
      lives_.commit(record.transaction().id);
      return extent == Extent::history;
    }
    const bool has_table = kind == RecordKind::row || kind == RecordKind::definition;
    Table* const table = has_table ? find(record.table_name()) : nullptr;
    if (table == nullptr) return true;
    if (kind == RecordKind::row) {
      follow_row(*table, record);
    } else if (table->has_followed_rows &&
               std::ranges::none_of(table->reader.table().columns, &HistoryColumn::key_position)) {
      // It may be a VACUUM, which renumbers the rows.
      break_coverage(table->ends);
    }
    return true;
  };
  lacks_ancestors_ = true;
  for (int reading = 1; std::exchange(lacks_ancestors_, false); ++reading) {
    follows_all_ = reading == kMostReadings;
    lives_.clear();
    for (auto& [name, table] : tables_) table.has_followed_rows = false;
    for_each_record_from(context_, target_, visit);
  }
  matters_ = {};
}

bool RowLineage::matters(std::int64_t track, std::string_view value) const {
  return follows_all_ || ancestors_.may_have(track, value) || (matters_ && matters_(track, value));
}

bool RowLineage::rely_on(std::int64_t track, std::string_view value) {
  if (!matters(track, value)) {
    ancestors_.add(track, value);
    lacks_ancestors_ = true;
  }
  const FollowedKey& key = keys_[static_cast<std::size_t>(track / 2)];
  return key.parent.coverage != Coverage::broken && !key.parent.reader.has_failed() &&
         !key.child.reader.has_failed();
}

// Once a row is followed, so is each key that it takes.
void RowLineage::follow_row(Table& table, HistoryBlockReader& record) {
  if (!record.before().empty()) lives_.count_departure(table.number);
  bool is_wanted = follows_all_;
  const auto trace_of = [&](const RowImage& row) {
    RowTrace trace{.key = key_or_empty(*record.table(), row)};
    is_wanted |= wanted_keys_.may_have(table.number, trace.key);
    for (FollowedKey::End* end : table.ends) {
      end->reader.use(record.table());
      const std::string value = end->reader.value_of(row);
      is_wanted |= !value.empty() && matters(end->track, value);
      trace.add_end(end->track, value);
    }
    return trace;
  };
  RowTrace before = trace_of(record.before());
  RowTrace after = trace_of(record.after());
  if (!is_wanted) return;
  table.reader.use(record.table());
  before.print = table.reader.print_of(record.before());
  after.print = table.reader.print_of(record.after());
  for (const RowTrace* row : {&before, &after}) {
    if (!row->key.empty()) wanted_keys_.add(table.number, row->key);
  }
  table.has_followed_rows = true;
  lives_.add(table.number, before, after);
}

Sameness RowLineage::compare_with_present(const NetChange& change) {
  if (!wants_keys_) return Sameness::same;
  return lives_.compare_with_left(static_cast<std::int64_t>(change.table),
                                  key_bytes(*changes_.tables()[change.table], change.after));
}

bool RowLineage::is_back_elsewhere(const NetChange& change) {
  return lives_.is_elsewhere(static_cast<std::int64_t>(change.table),
                             key_bytes(*changes_.tables()[change.table], change.before));
}

void RowLineage::for_each_present(
    const FollowedKey::End& end,
    const std::function<void(std::string_view, const KeyHolder&)>& visit) {
  if (const Table* const table = find(end.reader.table().name))
    lives_.for_each_present(table->number, end.track, visit);
}

}  // namespace quorate
