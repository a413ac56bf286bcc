#include "engines/sqlite/undo/holder_search.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/util/ascii.hpp"
#include "engines/sqlite/undo/row_lineage.hpp"
#include "engines/sqlite/undo/stored_blocks.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"
#include "engines/sqlite/undo/value_filter.hpp"

namespace quorate {
namespace {

using KeyEnd = FollowedKey::End;

std::optional<std::size_t> place_among(const NetChanges& changes, const std::string& table) {
  for (std::size_t i = 0; i < changes.tables().size(); ++i) {
    if (equal_ignoring_case(changes.tables()[i]->name, table)) return i;
  }
  return std::nullopt;
}

bool is_table_of(const KeyEnd& end, std::string_view name) {
  return equal_ignoring_case(end.reader.table().name, name);
}

RowTrace trace_of(ReferenceReader& reader, const RowImage& row, std::string value) {
  return {.key = reader.key_of_row(row), .value = std::move(value), .print = reader.print_of(row)};
}

// What the transaction did to the value of one row.
struct ValueChange {
  std::string before;
  std::string after;
  // The row after it is not the one from before.
  bool is_other_row = false;

  bool keeps_value() const { return before == after && !is_other_row; }
};

class HolderSearch {
 public:
  HolderSearch(NetChanges& changes, const std::optional<UndoTarget>& target,
               const UndoContext& context, KeyHolders& holders)
      : changes_(changes),
        target_(target),
        context_(context),
        holders_(holders),
        lineage_(changes.scratch()) {}

  void run(std::vector<FollowedKey>& all) {
    for (FollowedKey& key : all) keys_.push_back(&key);
    if (target_) note_coverage();
    each_change(&HolderSearch::note_values);
    std::erase_if(keys_, [this](const FollowedKey* key) {
      const std::int64_t track = key->parent.track;
      return !referring_.contains(track) && !(giving_.contains(track) && taking_.contains(track));
    });
    each_change(&HolderSearch::begin_parent);
    target_ ? follow_later(&FollowedKey::parent) : compare_witnesses();
    std::erase_if(keys_, [this](FollowedKey* key) { return !store_parents(*key); });
    if (target_) {
      each_change(&HolderSearch::begin_child);
      follow_later(&FollowedKey::child);
    }
    for (FollowedKey* key : keys_) store_children(*key);
  }

 private:
  using Side = KeyEnd FollowedKey::*;

  void note_coverage() {
    const HistorySettings settings = context_.stored.head().settings;
    const std::uint64_t index = target_->place.index;
    for (FollowedKey* key : keys_) {
      for (KeyEnd* end : {&key->child, &key->parent}) {
        if (end->table || settings.since(end->reader.table().name).value_or(index) < index)
          end->coverage = Coverage::complete;
      }
    }
  }

  void each_change(void (HolderSearch::*step)(FollowedKey&, const NetChange&)) {
    if (keys_.empty()) return;
    changes_.for_each(NetChanges::Rows::all, false, [&](const NetChange& change) {
      for (FollowedKey* key : keys_) (this->*step)(*key, change);
    });
  }

  ValueChange values_of(KeyEnd& end, const NetChange& change) const {
    ReferenceReader& reader = end.reader;
    reader.use(changes_.tables()[change.table]);
    return {.before = reader.value_of(change.before),
            .after = reader.value_of(change.after),
            .is_other_row = change.is_replaced &&
                            reader.print_of(change.before) != reader.print_of(change.after)};
  }

  void note_values(FollowedKey& key, const NetChange& change) {
    const std::int64_t track = key.parent.track;
    const auto note = [track](ValueFilter& filter, auto& tracks, const std::string& value) {
      if (value.empty()) return;
      filter.add(track, value);
      tracks.insert(track);
    };
    if (key.child.table == change.table) {
      const ValueChange values = values_of(key.child, change);
      note(referred_, referring_, values.before);
      if (target_) note(referred_, referring_, values.after);
    }
    if (key.parent.table != change.table) return;
    const ValueChange values = values_of(key.parent, change);
    if (values.keeps_value()) return;
    note(given_up_, giving_, values.before);
    note(taken_, taking_, values.after);
  }

  // For a value that matters, every change to a row that has it is followed.
  bool matters(const FollowedKey& key, Side side, std::string_view value) const {
    const std::int64_t track = key.parent.track;
    if (side == &FollowedKey::child) return contested_.may_have(track, value);
    return referred_.may_have(track, value) ||
           (given_up_.may_have(track, value) && taken_.may_have(track, value));
  }

  void begin_row(FollowedKey& key, Side side, const NetChange& change, const ValueChange& values) {
    if (!matters(key, side, values.before) && !matters(key, side, values.after)) return;
    KeyEnd& end = key.*side;
    const RowTrace before = trace_of(end.reader, change.before, values.before);
    const RowTrace after = trace_of(end.reader, change.after, values.after);
    if (values.is_other_row) lineage_.begin(end.track, before, {});
    lineage_.begin(end.track, values.is_other_row ? RowTrace{} : before, after);
    followed_.insert(end.track);
  }

  void begin_child(FollowedKey& key, const NetChange& change) {
    if (key.child.table == change.table)
      begin_row(key, &FollowedKey::child, change, values_of(key.child, change));
  }

  void begin_parent(FollowedKey& key, const NetChange& change) {
    if (key.parent.table != change.table) return;
    const ValueChange values = values_of(key.parent, change);
    begin_row(key, &FollowedKey::parent, change, values);
    if (!matters(key, &FollowedKey::parent, values.before)) return;
    FormerParent former{.change = change.id, .has_given_up = !values.keeps_value()};
    if (!target_) former.is_present = is_present(key.parent.reader, change.before, values.before);
    if (!target_ || former.has_given_up)
      holders_.add_former(key.parent.track, values.before, former);
  }

  static bool is_present(ReferenceReader& reader, const RowImage& row, const std::string& value) {
    const std::string print = reader.print_of(row);
    bool is_found = false;
    reader.find_present(value,
                        [&](const RowImage& each) { is_found |= reader.print_of(each) == print; });
    return is_found;
  }

  void compare_witnesses() {
    changes_.for_each_witness([this](const auto& layout, const RowImage& row) {
      for (FollowedKey* key : keys_) {
        if (!is_table_of(key->parent, layout->name)) continue;
        ReferenceReader& reader = key->parent.reader;
        reader.use(layout);
        const std::string value = reader.value_of(row);
        if (!matters(*key, &FollowedKey::parent, value)) continue;
        holders_.add_former(key->parent.track, value,
                            {.is_present = is_present(reader, row, value)});
      }
    });
  }

  void follow_later(Side side) {
    using Kind = HistoryBlockReader::Record;
    if (keys_.empty()) return;
    TableNames defined;
    bool has_gone = false;
    for_each_later_record(context_, *target_, [&](Kind kind, HistoryBlockReader& record) {
      if (kind == Kind::definition) {
        defined.emplace(record.table_name());
        has_gone |= record.definition().empty();
      }
      for (FollowedKey* key : keys_) {
        KeyEnd& end = key->*side;
        if (kind == Kind::row && is_table_of(end, record.table_name()))
          follow_row(*key, side, record);
        if ((kind == Kind::definition && loses_rows(end, record)) ||
            (kind == Kind::commit &&
             (was_unrecorded(end, record) || (has_gone && may_be_renamed(*key, end, defined)))))
          end.coverage = Coverage::broken;
      }
      if (kind != Kind::commit) return;
      defined.clear();
      has_gone = false;
    });
  }

  // The definition of a table without a primary key may be a VACUUM, which renumbers its rows.
  bool loses_rows(const KeyEnd& end, const HistoryBlockReader& record) const {
    if (!is_table_of(end, record.table_name())) return false;
    return record.definition().empty() ||
           (followed_.contains(end.track) &&
            std::ranges::none_of(end.reader.table().columns, &HistoryColumn::key_position));
  }

  static bool was_unrecorded(const KeyEnd& end, const HistoryBlockReader& record) {
    return std::ranges::any_of(record.unrecorded(),
                               [&end](std::string_view name) { return is_table_of(end, name); });
  }

  // A renamed table is recorded as gone and as new. Renaming a parent also redefines its children.
  static bool may_be_renamed(const FollowedKey& key, const KeyEnd& end, const TableNames& defined) {
    return defined.contains(end.reader.table().name) &&
           defined.contains(key.child.reader.table().name);
  }

  void follow_row(FollowedKey& key, Side side, HistoryBlockReader& record) {
    KeyEnd& end = key.*side;
    ReferenceReader& reader = end.reader;
    reader.use(record.table());
    std::string before = reader.value_of(record.before());
    std::string after = reader.value_of(record.after());
    const RowImage& first = record.before().empty() ? record.after() : record.before();
    if (!matters(key, side, before) && !matters(key, side, after) &&
        !(followed_.contains(end.track) && lineage_.may_know(end.track, reader.key_of_row(first))))
      return;
    lineage_.follow(end.track, trace_of(reader, record.before(), std::move(before)),
                    trace_of(reader, record.after(), std::move(after)));
    followed_.insert(end.track);
  }

  // Returns whether the children of any of them are needed.
  bool store_parents(FollowedKey& key) {
    const std::int64_t track = key.parent.track;
    bool needs_children = false;
    lineage_.for_each_present(track, [&](std::string_view value, const KeyHolder& parent) {
      if ((parent.had_before && parent.had_after) || !matters(key, &FollowedKey::parent, value))
        return;
      holders_.add(track, value, parent);
      key.has_other_parents = true;
      const bool is_handed_over = given_up_.may_have(track, value) && taken_.may_have(track, value);
      if (parent.had_after && !is_handed_over) return;
      contested_.add(track, value);
      needs_children = true;
      key.has_handovers |= is_handed_over;
    });
    return needs_children;
  }

  void store_children(FollowedKey& key) {
    KeyEnd& end = key.child;
    const auto store = [&](std::string_view value, const KeyHolder& child) {
      if (matters(key, &FollowedKey::child, value)) holders_.add(end.track, value, child);
    };
    if (end.reader.has_failed()) end.coverage = Coverage::broken;
    if (end.coverage == Coverage::complete) return lineage_.for_each_present(end.track, store);
    const auto store_row = [&](const RowImage& row) {
      store(end.reader.value_of(row), {.key = end.reader.key_of_row(row)});
    };
    bool has_index = true;
    holders_.for_each_handover(key.parent.track, false, [&](const KeyHolders::Handover& handover) {
      has_index = has_index && end.reader.find_present(handover.value, store_row);
    });
    if (!has_index) end.reader.scan_present(store_row);
  }

  NetChanges& changes_;
  const std::optional<UndoTarget>& target_;
  const UndoContext& context_;
  KeyHolders& holders_;
  RowLineage lineage_;
  // Those for which there is still something to find out.
  std::vector<FollowedKey*> keys_;
  // By the parent's track: the values that the transaction's rows refer to, that its parents have
  // given up, and that they have taken. Then those whose children are needed.
  ValueFilter referred_;
  ValueFilter given_up_;
  ValueFilter taken_;
  ValueFilter contested_;
  // The tracks that have values in the first three filters, and rows in the lineage.
  std::set<std::int64_t> referring_;
  std::set<std::int64_t> giving_;
  std::set<std::int64_t> taking_;
  std::set<std::int64_t> followed_;
};

}  // namespace

std::vector<FollowedKey> list_followed_keys(SQLite::Database& database, const NetChanges& changes) {
  using enum ReferenceReader::End;
  std::vector<FollowedKey> keys;
  for (const ForeignKey& key : list_foreign_keys(database)) {
    const std::optional<std::size_t> from = place_among(changes, key.child);
    const std::optional<std::size_t> to = place_among(changes, key.parent);
    if ((!from && !to) || key.parts.front().parent.empty()) continue;
    const auto track = static_cast<std::int64_t>(2 * keys.size());
    keys.push_back(
        {.child = {.reader = {database, key, child}, .track = track, .table = from},
         .parent = {.reader = {database, key, parent}, .track = track + 1, .table = to}});
  }
  return keys;
}

void search_holders(std::vector<FollowedKey>& keys, NetChanges& changes,
                    const std::optional<UndoTarget>& target, const UndoContext& context,
                    KeyHolders& holders) {
  if (!keys.empty()) HolderSearch(changes, target, context, holders).run(keys);
}

}  // namespace quorate
