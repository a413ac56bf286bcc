#include "engines/sqlite/undo/reference_check.hpp"

#include <algorithm>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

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
                               std::span<TableWriter> writers, const SharedValue<Rights>& rights)
    : database_(database),
      changes_(changes),
      writers_(writers),
      outgoing_(writers.size()),
      incoming_(writers.size()) {
  const auto shown = [&rights](const std::string& table) {
    return !rights || rights->on(table) >= Access::read ? table : "another table";
  };
  std::size_t scratch_tables = 0;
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
      incoming_[i].push_back(
          {.key = key,
           .places = recorded_places(match, key, &ForeignKey::Part::parent),
           .conflict = {"referenced", "A row of " + shown(key.child) + " refers to the row."},
           .removed = "removed_" + std::to_string(++scratch_tables),
           .read_values = {.sql = "SELECT " + columns_of(key, &ForeignKey::Part::parent) + from},
           .needs_scan = !key.has_same_affinities});
    }
  }
}

void ReferenceCheck::note_present(const NetChange& change) {
  for (Incoming& incoming : incoming_[change.table]) {
    if (may_differ(change, incoming.places)) note_values(incoming, change);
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
  };
  if (std::ranges::any_of(outgoing_, [](const auto& keys) { return !keys.empty(); }))
    changes_.for_each(NetChanges::Rows::all, is_backwards, check_parents);
  for (std::vector<Incoming>& keys : incoming_) {
    for (Incoming& incoming : keys) {
      if (!incoming.add_values) continue;
      if (!incoming.needs_scan) look_up_children(incoming, is_backwards, on_conflict);
      if (incoming.needs_scan) scan_children(incoming, on_conflict);
    }
  }
}

void ReferenceCheck::report(const Incoming& incoming, std::int64_t id,
                            const OnConflict& on_conflict) {
  changes_.for_row(id, [&](const NetChange& change) { on_conflict(change, incoming.conflict); });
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

void ReferenceCheck::scan_children(const Incoming& incoming, const OnConflict& on_conflict) {
  const ForeignKey& key = incoming.key;
  SQLite::Database& scratch = changes_.scratch();
  scratch.exec("CREATE INDEX IF NOT EXISTS " + incoming.removed + "_values ON " + incoming.removed +
               " (" + scratch_columns(key) +
               "); CREATE TABLE IF NOT EXISTS referenced (id INTEGER PRIMARY KEY);"
               "DELETE FROM referenced");
  RawStatement note(scratch.getHandle(),
                    "INSERT OR IGNORE INTO referenced SELECT id FROM " + incoming.removed +
                        " WHERE " + join_parts(key, " AND ", [](auto&, const std::string& number) {
                          return "v" + number + " = ?" + number;
                        }));
  RawStatement orphans(database_.getHandle(),
                       "SELECT " + columns_of(key, &ForeignKey::Part::child) + " FROM main." +
                           quoted_name(key.child) + " AS t WHERE " + key.dangles());
  while (orphans.step()) {
    pass_values(orphans, note, key.parts.size());
    note.run();
  }
  for (RawStatement ids(scratch.getHandle(), "SELECT id FROM referenced"); ids.step();)
    report(incoming, sqlite3_column_int64(ids.handle(), 0), on_conflict);
}

}  // namespace quorate
