#include "engines/sqlite/undo/holder_search.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/util/ascii.hpp"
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

// The transaction's tables, their children, and all ancestors of both.
TableNames related_tables(const std::vector<ForeignKey>& keys, const NetChanges& changes) {
  TableNames tables;
  for (const auto& table : changes.tables()) tables.insert(table->name);
  for (const ForeignKey& key : keys) {
    if (place_among(changes, key.parent)) tables.insert(key.child);
  }
  for (std::size_t known = 0; std::exchange(known, tables.size()) != tables.size();) {
    for (const ForeignKey& key : keys) {
      if (tables.contains(key.child)) tables.insert(key.parent);
    }
  }
  return tables;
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
  HolderSearch(NetChanges& changes, RowLineage& lineage, KeyHolders& holders)
      : changes_(changes), lineage_(lineage), holders_(holders) {}

  void run(std::vector<FollowedKey>& all) {
    for (FollowedKey& key : all) keys_.push_back(&key);
    each_change(&HolderSearch::note_values);
    std::erase_if(keys_, [this](const FollowedKey* key) {
      const std::int64_t track = key->parent.track;
      return !referring_.contains(track) && !(giving_.contains(track) && taking_.contains(track));
    });
    each_change(&HolderSearch::note_former);
    trace_parents();
    std::erase_if(keys_, [this](auto* key) { return !contesting_.contains(key->parent.track); });
    if (!keys_.empty()) lineage_.trace(asked_for());
    for (FollowedKey* key : keys_) store_children(*key);
  }

 private:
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
            .is_other_row = change.is_exchanged ||
                            (change.is_replaced &&
                             reader.print_of(change.before) != reader.print_of(change.after))};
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
      note(referred_, referring_, values.after);
    }
    if (key.parent.table != change.table) return;
    const ValueChange values = values_of(key.parent, change);
    if (values.keeps_value()) return;
    note(given_up_, giving_, values.before);
    note(taken_, taking_, values.after);
  }

  // For a value that matters, every change to a row that has it is followed.
  bool matters(std::int64_t track, std::string_view value) const {
    if (!is_parent_track(track)) return contested_.may_have(track + 1, value);
    return referred_.may_have(track, value) ||
           (given_up_.may_have(track, value) && taken_.may_have(track, value));
  }

  void note_former(FollowedKey& key, const NetChange& change) {
    if (key.parent.table != change.table) return;
    const std::int64_t track = key.parent.track;
    const ValueChange values = values_of(key.parent, change);
    if (!values.keeps_value() && matters(track, values.before))
      holders_.add_former(track, values.before, change.id);
  }

  RowLineage::Matters asked_for() const {
    if (keys_.empty()) return {};
    return [this](std::int64_t track, std::string_view value) { return matters(track, value); };
  }

  void trace_parents() {
    lineage_.trace(asked_for());
    for (FollowedKey* key : keys_) {
      lineage_.for_each_present(key->parent, [&](std::string_view value, const KeyHolder& parent) {
        store_parent(*key, value, parent);
      });
    }
  }

  void store_parent(FollowedKey& key, std::string_view value, const KeyHolder& parent) {
    const std::int64_t track = key.parent.track;
    if ((parent.had_before && parent.had_after && !parent.is_doubted) || !matters(track, value))
      return;
    holders_.add(track, value, parent);
    key.has_other_parents = true;
    const bool is_handed_over = given_up_.may_have(track, value) && taken_.may_have(track, value);
    if (parent.had_after && !is_handed_over) return;
    contested_.add(track, value);
    contesting_.insert(track);
    key.has_handovers |= is_handed_over;
  }

  void store_children(FollowedKey& key) {
    KeyEnd& end = key.child;
    const auto store = [&](std::string_view value, const KeyHolder& child) {
      if (matters(end.track, value)) holders_.add(end.track, value, child);
    };
    if (end.reader.has_failed()) end.coverage = Coverage::broken;
    if (end.coverage == Coverage::complete) return lineage_.for_each_present(end, store);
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
  RowLineage& lineage_;
  KeyHolders& holders_;
  // Those for which there is still something to find out.
  std::vector<FollowedKey*> keys_;
  // By the parent's track: the values that the transaction's rows refer to, that its parents have
  // given up, and that they have taken. Then those whose children are needed.
  ValueFilter referred_;
  ValueFilter given_up_;
  ValueFilter taken_;
  ValueFilter contested_;
  // The tracks that have values in these four filters.
  std::set<std::int64_t> referring_;
  std::set<std::int64_t> giving_;
  std::set<std::int64_t> taking_;
  std::set<std::int64_t> contesting_;
};

}  // namespace

std::vector<FollowedKey> list_followed_keys(Connection& connection, const NetChanges& changes) {
  using enum ReferenceReader::End;
  std::vector<FollowedKey> keys;
  std::vector<ForeignKey> all = list_foreign_keys(connection.database());
  std::erase_if(all, [](const ForeignKey& key) { return key.parts.front().parent.empty(); });
  const TableNames children = related_tables(all, changes);
  for (const ForeignKey& key : all) {
    if (!children.contains(key.child)) continue;
    const std::optional<std::size_t> from = place_among(changes, key.child);
    const std::optional<std::size_t> to = place_among(changes, key.parent);
    const auto track = static_cast<std::int64_t>(2 * keys.size());
    keys.push_back(
        {.child = {.reader = {connection, key, child}, .track = track, .table = from},
         .parent = {.reader = {connection, key, parent}, .track = track + 1, .table = to}});
  }
  return keys;
}

void search_holders(std::vector<FollowedKey>& keys, NetChanges& changes, RowLineage& lineage,
                    KeyHolders& holders) {
  HolderSearch(changes, lineage, holders).run(keys);
}

}  // namespace quorate
