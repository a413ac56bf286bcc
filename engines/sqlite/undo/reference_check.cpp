#include "engines/sqlite/undo/reference_check.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

using Side = std::string ForeignKey::Part::*;

// Joins what `term` returns for each column of the key, and its number from 1.
template <typename Term>
std::string join_parts(const ForeignKey& key, const char* separator, const Term& term) {
  std::string text;
  for (std::size_t i = 0; i < key.parts.size(); ++i)
    text.append(i == 0 ? "" : separator).append(term(key.parts[i], std::to_string(i + 1)));
  return text;
}

std::string columns_of(const ForeignKey& key, Side side) {
  return join_parts(key, ", ",
                    [side](auto& part, auto&&) { return "t." + quoted_name(part.*side); });
}

std::string orphans_sql(const ForeignKey& key) {
  return "SELECT " + columns_of(key, &ForeignKey::Part::child) + " FROM main." +
         quoted_name(key.child) + " AS t WHERE " + key.dangles();
}

std::string scratch_columns(const ForeignKey& key) {
  return join_parts(key, ", ", [](auto&, const std::string& number) { return "v" + number; });
}

std::optional<std::vector<std::size_t>> recorded_places(const TableMatch& match,
                                                        const ForeignKey& key, Side side) {
  std::vector<std::size_t> places;
  for (const ForeignKey::Part& part : key.parts) {
    const auto is_it = [&](const auto& each) { return equal_ignoring_case(each.name, part.*side); };
    const auto column = std::ranges::find_if(match.columns, is_it);
    if (column != match.columns.end()) {
      places.push_back(column->place);
    } else if (std::ranges::none_of(match.added, is_it)) {
      return std::nullopt;
    }
  }
  return places;
}

bool may_differ(const NetChange& change, const std::optional<std::vector<std::size_t>>& places) {
  if (change.before.empty() || change.after.empty() || !places) return true;
  return std::ranges::any_of(
      *places, [&change](std::size_t i) { return change.before[i] != change.after[i]; });
}

// Binds the columns of one statement's row to the first parameters of another.
void pass_values(const RawStatement& from, RawStatement& to, std::size_t count) {
  for (int i = 0; i < static_cast<int>(count); ++i) to.bind(i + 1, from.column(i));
}

}  // namespace

ReferenceCheck::ReferenceCheck(SQLite::Database& database, NetChanges& changes,
                               std::span<UndoWriter> writers, IdentityCheck& identities,
                               const SharedValue<Rights>& rights)
    : database_(database),
      changes_(changes),
      writers_(writers),
      identities_(identities),
      outgoing_(writers.size()) {
  const auto shown = [&rights](const std::string& table) {
    return !rights || rights->on(table) >= Access::read ? table : "another table";
  };
  changes.scratch().exec("CREATE TABLE referenced (id INTEGER PRIMARY KEY, key_number)");
  for (const ForeignKey& key : list_foreign_keys(database)) {
    for (std::size_t i = 0; i < writers.size(); ++i) {
      const TableMatch& match = writers[i].match();
      const std::string from = " FROM " + writers[i].source() + " WHERE ";
      if (match.name == key.child) {
        outgoing_[i].push_back(
            {.places = recorded_places(match, key, &ForeignKey::Part::child),
             .conflict = {"parent_missing", "The row would refer to a row of " + shown(key.parent) +
                                                " that does not exist."},
             .dangles = {.sql = "SELECT 1" + from + key.dangles() + " AND"}});
      }
      if (!equal_ignoring_case(match.name, key.parent)) continue;
      incoming_.push_back(
          {.key = key,
           .places = recorded_places(match, key, &ForeignKey::Part::parent),
           .conflict = {"referenced", "A row of " + shown(key.child) + " refers to the row."},
           .number = incoming_.size(),
           .table = i,
           .removed = "removed_" + std::to_string(incoming_.size()),
           .read_values = {.sql = "SELECT " + columns_of(key, &ForeignKey::Part::parent) + from},
           .needs_scan = !key.has_same_affinities});
    }
  }
}

void ReferenceCheck::note_present(const NetChange& change) {
  for (Incoming& incoming : incoming_) {
    if (incoming.table == change.table && may_differ(change, incoming.places))
      note_values(incoming, change);
  }
}

void ReferenceCheck::note_values(Incoming& incoming, const NetChange& change) {
  const ForeignKey& key = incoming.key;
  if (!incoming.add_values) {
    const std::string columns = join_parts(key, ", ", [](auto& part, const std::string& number) {
      return "v" + number + " " + part.affinity + " COLLATE " + quoted_name(part.collation);
    });
    changes_.scratch().exec("CREATE TABLE " + incoming.removed + " (" + columns +
                            ", id INTEGER PRIMARY KEY)");
    incoming.add_values.emplace(changes_.scratch().getHandle(),
                                "INSERT INTO " + incoming.removed + " VALUES (" +
                                    join_parts(key, "", [](auto&, auto&&) { return "?, "; }) +
                                    "?)");
  }
  RawStatement& values = writers_[change.table].at_row(incoming.read_values, change.after);
  if (!values.step()) return;
  pass_values(values, *incoming.add_values, key.parts.size());
  incoming.add_values->bind(static_cast<int>(key.parts.size()) + 1, change.id);
  incoming.add_values->run();
  values.reset();
}

void ReferenceCheck::find_conflicts(bool is_backwards, const OnConflict& on_conflict) {
  const auto check_parents = [&](const NetChange& change) {
    for (Outgoing& outgoing : outgoing_[change.table]) {
      if (change.before.empty() || !may_differ(change, outgoing.places)) continue;
      RawStatement& dangles = writers_[change.table].at_row(outgoing.dangles, change.before);
      if (!dangles.step()) continue;
      dangles.reset();
      return on_conflict(change, outgoing.conflict);
    }
    if (const auto conflict = identities_.check_parents(change)) on_conflict(change, *conflict);
  };
  identities_.reset_unverified();
  if (std::ranges::any_of(outgoing_, [](const auto& keys) { return !keys.empty(); }))
    changes_.for_each(NetChanges::Rows::all, is_backwards, check_parents);
  for (Incoming& incoming : incoming_) {
    if (!incoming.add_values) continue;
    if (!incoming.needs_scan) look_up_children(incoming, is_backwards, on_conflict);
    if (incoming.needs_scan) scan_children(incoming);
    report_referenced(on_conflict);
  }
  identities_.check_children(is_backwards, on_conflict);
}

// A row that stays may refer to others that the reversal has removed.
void ReferenceCheck::report(const Incoming& incoming, std::int64_t id,
                            const OnConflict& on_conflict) {
  changes_.for_row(id, [&](const NetChange& change) {
    on_conflict(change, incoming.conflict);
    UndoWriter& table = writers_[change.table];
    for (Incoming& next : incoming_) {
      if (!next.add_values || next.key.child != table.match().name) continue;
      if (next.dangling_values.sql.empty())
        next.dangling_values.sql = orphans_sql(next.key) + " AND";
      RawStatement& values = table.at_row(next.dangling_values, change.after);
      if (values.step()) note_referenced(next, values);
      values.reset();
    }
  });
}

void ReferenceCheck::report_referenced(const OnConflict& on_conflict) {
  RawStatement first(changes_.scratch().getHandle(), "SELECT id, key_number FROM referenced");
  RawStatement remove(changes_.scratch().getHandle(), "DELETE FROM referenced WHERE id = ?");
  while (first.step()) {
    const std::int64_t id = sqlite3_column_int64(first.handle(), 0);
    const auto number = static_cast<std::size_t>(sqlite3_column_int64(first.handle(), 1));
    first.reset();
    remove.bind(1, id);
    remove.run();
    report(incoming_[number], id, on_conflict);
  }
}

void ReferenceCheck::note_referenced(Incoming& incoming, const RawStatement& values) {
  const ForeignKey& key = incoming.key;
  if (!incoming.note_referenced) {
    const std::string terms = join_parts(key, " AND ", [](auto&, const std::string& number) {
      return "v" + number + " = ?" + number;
    });
    changes_.scratch().exec("CREATE INDEX " + incoming.removed + "_values ON " + incoming.removed +
                            " (" + scratch_columns(key) + ")");
    incoming.note_referenced.emplace(changes_.scratch().getHandle(),
                                     "INSERT OR IGNORE INTO referenced SELECT id, " +
                                         std::to_string(incoming.number) + " FROM " +
                                         incoming.removed + " WHERE " + terms);
  }
  pass_values(values, *incoming.note_referenced, key.parts.size());
  incoming.note_referenced->run();
}

// Gives up as soon as SQLite turns out to have no index for it.
void ReferenceCheck::look_up_children(Incoming& incoming, bool is_backwards,
                                      const OnConflict& on_conflict) {
  const ForeignKey& key = incoming.key;
  const std::string terms = join_parts(key, " AND ", [](auto& part, const std::string& number) {
    return "t." + quoted_name(part.child) + " = ?" + number + " COLLATE " +
           quoted_name(part.collation);
  });
  RawStatement child(database_.getHandle(), "SELECT 1 FROM main." + quoted_name(key.child) +
                                                " AS t WHERE " + terms + " AND " + key.dangles());
  RawStatement removed(
      changes_.scratch().getHandle(),
      "SELECT * FROM " + incoming.removed + " ORDER BY id" + (is_backwards ? " DESC" : ""));
  while (!incoming.needs_scan && removed.step()) {
    pass_values(removed, child, key.parts.size());
    const bool is_referenced = child.step();
    child.reset();
    incoming.needs_scan =
        sqlite3_stmt_status(child.handle(), SQLITE_STMTSTATUS_FULLSCAN_STEP, 0) != 0;
    const int id_column = static_cast<int>(key.parts.size());
    if (is_referenced)
      report(incoming, sqlite3_column_int64(removed.handle(), id_column), on_conflict);
  }
}

void ReferenceCheck::scan_children(Incoming& incoming) {
  for (RawStatement orphans(database_.getHandle(), orphans_sql(incoming.key)); orphans.step();)
    note_referenced(incoming, orphans);
}

}  // namespace quorate
