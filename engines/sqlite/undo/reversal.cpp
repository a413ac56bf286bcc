#include "engines/sqlite/undo/reversal.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/undo/reference_check.hpp"
#include "engines/sqlite/undo/undo_writer.hpp"

namespace quorate {
namespace {

using Rows = NetChanges::Rows;
using RowId = UndoWriter::RowId;

// Each round reads all rows. One that finds a conflict is followed by another.
constexpr int kMostRounds = 200;

// Switches an option off until the end of the scope. SQLite compiles all statements again after
// each switch, so none that was compiled in between outlasts it.
class SwitchedOff {
 public:
  SwitchedOff(sqlite3* database, int option) : database_(database), option_(option) {
    sqlite3_db_config(database_, option_, -1, &was_on_);
    sqlite3_db_config(database_, option_, 0, nullptr);
  }
  ~SwitchedOff() { sqlite3_db_config(database_, option_, was_on_, nullptr); }
  SwitchedOff(const SwitchedOff&) = delete;
  SwitchedOff& operator=(const SwitchedOff&) = delete;

 private:
  sqlite3* database_;
  int option_;
  int was_on_ = 1;
};

// Whether a row can be reversed often shows only after it and others have been. It is then put
// back, so that the rows that depend on it are found too. The whole attempt is repeated without
// them, so that what is committed and recorded has no such detours, and has passed every check.
class Reversal {
 public:
  Reversal(NetChanges& changes, std::vector<UndoWriter> writers, const ReversalContext& context)
      : changes_(changes),
        context_(context),
        writers_(std::move(writers)),
        references_(context.connection.database(), changes, writers_, context.identities,
                    context.rights) {}

  void run() {
    each(Rows::not_deleted, false, &Reversal::check_present);
    if (context_.identities.was_undone()) each(Rows::deleted, false, &Reversal::check_absent);
    SQLite::Database& database = context_.connection.database();
    const std::uint64_t recorded = context_.batch.size();
    database.exec("SAVEPOINT _cluster_undo");
    while (!attempt()) {
      database.exec("ROLLBACK TO _cluster_undo");
      context_.batch.cut_to(recorded);
    }
    database.exec("RELEASE _cluster_undo");
  }

 private:
  // Returns false if it has put a row back.
  bool attempt() {
    has_detour_ = false;
    begin_round();
    each(Rows::inserted, false, &Reversal::remove);
    // Backwards, each row usually finds its earlier values free.
    each(Rows::updated, true, &Reversal::update);
    each(Rows::set_aside, rounds_ % 2 == 0, &Reversal::insert_set_aside);
    each(Rows::deleted, false, &Reversal::insert);
    each(Rows::set_aside, false, &Reversal::insert_with_any_id);
    changes_.clear_set_aside();
    if (has_detour_) return false;
    for (bool is_backwards = false;; is_backwards = !is_backwards) {
      const std::uint64_t known = changes_.conflicts();
      references_.find_conflicts(is_backwards, [this](auto& change, auto& conflict) {
        add_conflict(change, conflict);
        put_back(change);
      });
      if (changes_.conflicts() == known) return !has_detour_;
      begin_round();
    }
  }

  void begin_round() {
    if (++rounds_ <= kMostRounds) return;
    throw ThrownError({.code = ErrorCode::precondition_failed,
                       .message = "Rows are in conflict, and others depend on them in a chain that "
                                  "is too long to follow."});
  }

  void each(Rows rows, bool is_backwards, void (Reversal::*step)(const NetChange&, UndoWriter&)) {
    changes_.for_each(rows, is_backwards, [&](const NetChange& change) {
      (this->*step)(change, writers_[change.table]);
    });
  }

  // It is deleted and the former row inserted, so that the history tells them apart for later
  // undos.
  bool is_other_parent(const NetChange& change) const {
    return change.is_exchanged ||
           (change.is_replaced && context_.identities.is_parent(change.table) &&
            has_other_values(change));
  }

  // The hidden row id does not count.
  bool has_other_values(const NetChange& change) const {
    const int ids = changes_.tables()[change.table]->columns.back().is_row_id ? 1 : 0;
    return !std::equal(change.before.begin(), change.before.end() - ids, change.after.begin());
  }

  void check_present(const NetChange& change, UndoWriter& table) {
    std::optional<RowConflict> conflict =
        table.compare(change.after, change.before.empty() || is_other_parent(change));
    if (!conflict) conflict = context_.identities.check_present(change);
    conflict ? add_conflict(change, *conflict) : references_.note_present(change);
  }

  void check_absent(const NetChange& change, UndoWriter&) {
    if (const auto conflict = context_.identities.check_absent(change))
      add_conflict(change, *conflict);
  }

  void remove(const NetChange& change, UndoWriter& table) { table.remove(change.after); }

  // Rows that have swapped unique values can only go back once all of them are out of the way.
  void update(const NetChange& change, UndoWriter& table) {
    if (!is_other_parent(change)) {
      const auto refusal = table.update(change.after, change.before);
      if (!refusal) return;
      if (!refusal->is_taken()) return refuse(change, table, *refusal);
    }
    changes_.set_aside(change.id, table.added_values(change.after));
    table.remove(change.after);
  }

  void insert_set_aside(const NetChange& change, UndoWriter& table) {
    if (insert_with_its_id(change, table)) changes_.take_back(change.id);
  }

  void insert(const NetChange& change, UndoWriter& table) {
    if (!insert_with_its_id(change, table)) changes_.set_aside(change.id, {});
  }

  // Returns false if another row has its hidden row id, which is not its key. It gets a new one,
  // but only after all others have theirs.
  bool insert_with_its_id(const NetChange& change, UndoWriter& table) {
    const auto refusal = table.insert(change.before, change.kept, RowId::recorded);
    if (!refusal) return true;
    if (refusal->code == SQLITE_CONSTRAINT_ROWID && !table.is_keyed_by_hidden_id(change.before))
      return false;
    refuse_insert(change, table, *refusal);
    return true;
  }

  void insert_with_any_id(const NetChange& change, UndoWriter& table) {
    if (const auto refusal = table.insert(change.before, change.kept, RowId::any))
      refuse_insert(change, table, *refusal);
  }

  void refuse_insert(const NetChange& change, UndoWriter& table,
                     const UndoWriter::Refusal& refusal) {
    refuse(change, table, refusal);
    if (change.after.empty()) return;
    has_detour_ = true;
    insert_present(change, table);
  }

  void refuse(const NetChange& change, UndoWriter& table, const UndoWriter::Refusal& refusal) {
    if (!refusal.is_taken()) return add_conflict(change, {"constraint", refusal.message + "."});
    if (table.has_key_of(change.before))
      return add_conflict(change, {"key_taken", "Another row has its key now."});
    add_conflict(change,
                 {"unique_taken", "Another row has its value now. " + refusal.message + "."});
  }

  // If a row that was reversed is in the way, the next attempt finds that conflict.
  void put_back(const NetChange& change) {
    has_detour_ = true;
    UndoWriter& table = writers_[change.table];
    if (change.after.empty()) return table.remove(change.before);
    if (change.before.empty()) return insert_present(change, table);
    table.update(change.before, change.after);
  }

  static void insert_present(const NetChange& change, UndoWriter& table) {
    if (table.insert(change.after, change.kept, RowId::recorded) &&
        !table.is_keyed_by_hidden_id(change.after))
      table.insert(change.after, change.kept, RowId::any);
  }

  void add_conflict(const NetChange& change, const RowConflict& conflict) {
    if (context_.needs_all)
      throw ThrownError({.code = ErrorCode::version_conflict, .message = conflict.detail});
    changes_.add_conflict(change.id, conflict);
  }

  NetChanges& changes_;
  const ReversalContext& context_;
  std::vector<UndoWriter> writers_;
  ReferenceCheck references_;
  int rounds_ = 0;
  bool has_detour_ = false;
};

}  // namespace

Result<void> reverse_changes(NetChanges& changes, const ReversalContext& context) {
  sqlite3* const database = context.connection.handle();
  const SwitchedOff triggers(database, SQLITE_DBCONFIG_ENABLE_TRIGGER);
  const SwitchedOff foreign_keys(database, SQLITE_DBCONFIG_ENABLE_FKEY);
  std::vector<UndoWriter> writers;
  for (const std::shared_ptr<const HistoryTable>& table : changes.tables()) {
    Result<TableMatch> match = match_table(context.connection.database(), table);
    if (!match) return fail(match);
    writers.emplace_back(database, std::move(*match));
  }
  return guarded([&]() -> Result<void> {
    Reversal(changes, std::move(writers), context).run();
    return {};
  });
}

}  // namespace quorate
