#include "engines/sqlite/undo/identity_check.hpp"

#include <algorithm>

namespace quorate {

IdentityCheck::IdentityCheck(NetChanges& changes, const UndoCommand& command,
                             const UndoContext& context)
    : changes_(changes),
      rights_(context.rights),
      trusts_keys_(command.options.trusts_keys),
      keys_(list_followed_keys(context.connection, changes)),
      holders_(changes.scratch()),
      lineage_(keys_, changes, command.target, context) {
  search_holders(keys_, changes, lineage_, holders_);
}

bool IdentityCheck::is_parent(std::size_t table) const {
  return std::ranges::any_of(keys_, [table](const auto& key) { return key.parent.table == table; });
}

std::string IdentityCheck::shown(const FollowedKey::End& end) const {
  const std::string& table = end.reader.table().name;
  return !rights_ || rights_->on(table) >= Access::read ? table : "another table";
}

std::optional<RowConflict> IdentityCheck::doubt(const std::string& table,
                                                const std::string& question) {
  if (trusts_keys_) {
    unverified_.insert(table);
    return std::nullopt;
  }
  return RowConflict{"uncertain", "It is not known whether " + question +
                                      ". To go by the keys alone, use trust_keys (--trust-keys)."};
}

std::optional<RowConflict> IdentityCheck::doubt_present(const std::string& table,
                                                        const std::string& question) {
  if (trusts_keys_) unverified_present_.insert(table);
  return doubt(table, question);
}

std::optional<RowConflict> IdentityCheck::check_present(const NetChange& change) {
  if (std::optional<RowConflict> conflict = check_rewritten(change)) return conflict;
  const Sameness sameness = lineage_.compare_with_present(change);
  if (sameness == Sameness::same) return std::nullopt;
  if (sameness == Sameness::other) {
    return RowConflict{"gone",
                       "The row was deleted since, or has another key. Another row has its key and "
                       "its values now."};
  }
  return doubt_present(changes_.tables()[change.table]->name,
                       "the row that was inserted with its key and its values is the same row");
}

std::optional<RowConflict> IdentityCheck::check_absent(const NetChange& change) {
  if (!lineage_.is_back_elsewhere(change)) return std::nullopt;
  return RowConflict{"changed", "An earlier undo has put the row back. It has another key now."};
}

std::optional<RowConflict> IdentityCheck::check_rewritten(const NetChange& change) {
  for (FollowedKey& key : keys_) {
    if (key.child.table != change.table || !key.has_other_parents ||
        key.parent.coverage == Coverage::broken)
      continue;
    ReferenceReader& reader = key.child.reader;
    reader.use(changes_.tables()[change.table]);
    const std::string value = reader.value_of(change.after);
    const std::optional<KeyHolder> parent = holders_.find(key.parent.track, value);
    if (!parent || parent->had_after) continue;
    const std::string row_key = reader.key_of_row(change.after);
    const std::optional<KeyHolder> row = holders_.find(key.child.track, value, {}, row_key);
    if (!row || row->key != row_key || !row->is_touched) continue;
    if (!parent->is_untraced) {
      return RowConflict{"changed", "The row refers to another row of " + shown(key.parent) +
                                        " now, which has the same key."};
    }
    const std::string question = "it still refers to the same row of " + shown(key.parent);
    if (auto conflict = doubt_present(key.parent.reader.table().name, question)) return conflict;
  }
  return std::nullopt;
}

std::optional<RowConflict> IdentityCheck::check_parents(const NetChange& change) {
  if (change.before.empty()) return std::nullopt;
  for (FollowedKey& key : keys_) {
    if (key.child.table != change.table) continue;
    if (std::optional<RowConflict> conflict = check_parent(key, change)) return conflict;
  }
  return std::nullopt;
}

std::optional<RowConflict> IdentityCheck::check_parent(FollowedKey& key, const NetChange& change) {
  ReferenceReader& reader = key.child.reader;
  const bool is_unreadable = reader.has_failed() || key.parent.reader.has_failed();
  if (key.parent.coverage == Coverage::complete && !key.has_other_parents && !is_unreadable)
    return std::nullopt;
  reader.use(changes_.tables()[change.table]);
  const std::string value = reader.value_of(change.before);
  if (value.empty()) return std::nullopt;
  const std::optional<std::int64_t> former =
      is_unreadable ? std::nullopt : holders_.former_change(key.parent.track, value);
  if (former && changes_.is_undone(*former)) return std::nullopt;
  // Neither the transaction nor its undo has a part in what such a reference means.
  const bool is_same_row = !change.after.empty() && !change.is_replaced;
  if (!former && is_same_row && !reader.has_failed() && reader.value_of(change.after) == value)
    return std::nullopt;
  const std::optional<KeyHolder> parent = holders_.find(key.parent.track, value);
  if (is_unreadable || key.parent.coverage == Coverage::broken ||
      (parent && (parent->had_before ? parent->is_doubted : parent->is_untraced))) {
    return doubt(key.parent.reader.table().name,
                 "the row of " + shown(key.parent) + " that it would refer to is the same as then");
  }
  if (parent && !parent->had_before) {
    return RowConflict{"parent_replaced", "The row of " + shown(key.parent) +
                                              " that it referred to no longer has that key. "
                                              "Another row has it now."};
  }
  if (key.parent.coverage == Coverage::partial) unverified_.insert(key.parent.reader.table().name);
  return std::nullopt;
}

void IdentityCheck::check_children(bool is_backwards, const OnConflict& on_conflict) {
  for (FollowedKey& key : keys_) {
    if (!key.has_handovers) continue;
    holders_.for_each_handover(key.parent.track, is_backwards, [&](const auto& handover) {
      const auto holder = changes_.undone_at(*key.parent.table, handover.holder_key);
      if (!holder || !changes_.is_undone(handover.former_change)) return;
      if (const std::optional<RowConflict> conflict = check_handover(key, handover))
        changes_.for_row(*holder, [&](const NetChange& change) { on_conflict(change, *conflict); });
    });
  }
}

// A child that the transaction itself passed to the other parent, by leaving it as it was, goes
// back to the former one.
std::optional<RowConflict> IdentityCheck::check_handover(FollowedKey& key,
                                                         const KeyHolders::Handover& handover) {
  const FollowedKey::End& end = key.child;
  const auto would_move = [&](const KeyHolder& child) {
    return !(child.had_before && child.had_after) &&
           !(end.table && changes_.undone_at(*end.table, child.key));
  };
  if (!end.reader.has_failed() && !holders_.find(end.track, handover.value, would_move))
    return std::nullopt;
  // If the transaction is an undo, it may have deleted and inserted the same parent.
  const std::optional<KeyHolder> parent = holders_.find(key.parent.track, handover.value);
  const auto is_certain = [&](const KeyHolder& child) {
    return !child.is_untraced && would_move(child);
  };
  if (end.coverage != Coverage::complete || (parent && parent->had_after && parent->is_untraced) ||
      !holders_.find(end.track, handover.value, is_certain)) {
    return doubt(end.reader.table().name,
                 "the rows of " + shown(end) +
                     " that refer to it belong to the row that would get its key back");
  }
  return RowConflict{"referenced", "A row of " + shown(end) +
                                       " refers to the row, and another row would get its key."};
}

}  // namespace quorate
