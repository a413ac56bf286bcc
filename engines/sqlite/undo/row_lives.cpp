#include "engines/sqlite/undo/row_lives.hpp"

#include <utility>

#include "engines/sqlite/undo/followed_key.hpp"
#include "engines/sqlite/undo/undo_id.hpp"

namespace quorate {
namespace {

// present      the rows that exist, without those in `moving`
// moving       the rows of the open transaction. `key` is NULL for one that it has deleted
// states       what a life was like when it was deleted
// found        the life that a transaction found at a key, and `left_rows` that the first one left
// around       the ends of a life before and after the first transaction
// parents      the life that has a parent's value, and the one that had it in the beginning
// doubted      lives that have come back under a parent that cannot be followed
// untraced     lives that may be earlier ones, but not the one that they have `displaced`
constexpr const char* kLivesSchema = R"(
CREATE TABLE present (tbl, key, life, ends, is_touched, PRIMARY KEY (tbl, key)) WITHOUT ROWID;
CREATE INDEX present_lives ON present (life);
CREATE TABLE moving (id INTEGER PRIMARY KEY, tbl, key, print, ends, life, old_key, old_print,
                     old_ends, may_return DEFAULT 0, UNIQUE (tbl, key));
CREATE TABLE states (id INTEGER PRIMARY KEY, tbl, print, parents, life);
CREATE INDEX states_by_print ON states (tbl, print);
CREATE INDEX states_by_parents ON states (tbl, print, parents);
CREATE TABLE found (tag, tbl, key, life, PRIMARY KEY (tag, tbl, key)) WITHOUT ROWID;
CREATE TABLE left_rows (tbl, key, life, PRIMARY KEY (tbl, key)) WITHOUT ROWID;
CREATE TABLE around (life INTEGER PRIMARY KEY, before, after);
CREATE TABLE parents (track, value, life, first, PRIMARY KEY (track, value)) WITHOUT ROWID;
CREATE TABLE doubted (life INTEGER PRIMARY KEY);
CREATE TABLE untraced (life INTEGER PRIMARY KEY, displaced))";

constexpr const char* kLifeByPrint = R"(
SELECT life FROM states AS s WHERE tbl = ?1 AND print = ?2
AND NOT EXISTS (SELECT 1 FROM present WHERE life = s.life AND key <> ?3) ORDER BY id DESC)";
constexpr const char* kLifeByParents = R"(
SELECT life FROM states AS s WHERE tbl = ?1 AND print = ?2 AND parents = ?4
AND NOT EXISTS (SELECT 1 FROM present WHERE life = s.life AND key <> ?3) ORDER BY id DESC)";

constexpr const char* kUpdatedRows =
    "SELECT tbl, key, print, ends, life FROM moving WHERE key NOTNULL AND old_key NOTNULL";
constexpr const char* kInsertedRows =
    "SELECT tbl, key, print, ends, life FROM moving WHERE key NOTNULL AND old_key ISNULL";

constexpr const char* kLifeAtKey = "SELECT life FROM present WHERE tbl = ? AND key = ?";
constexpr const char* kLifeLeft = "SELECT life FROM left_rows WHERE tbl = ? AND key = ?";
constexpr const char* kLifeFound = "SELECT life FROM found WHERE tag = ? AND tbl = ? AND key = ?";
constexpr const char* kDoubtedLife = "SELECT 1 FROM doubted WHERE life = ?";
constexpr const char* kDoubtedParent =
    "SELECT 1 FROM parents CROSS JOIN doubted USING (life) WHERE track = ? AND value = ?";
constexpr const char* kUntracedParent =
    "SELECT 1 FROM parents CROSS JOIN untraced USING (life) WHERE track = ? AND value = ?";

// Rounds alternate between the two directions, because a parent may come before or after its child.
const char* returning_rows(int round) {
  return round % 2 == 0
             ? "SELECT tbl, key, print, ends, life FROM moving WHERE may_return ORDER BY id"
             : "SELECT tbl, key, print, ends, life FROM moving WHERE may_return ORDER BY id DESC";
}

ValueView blob_or_null(std::string_view bytes) {
  return bytes.empty() ? ValueView() : BlobView{bytes};
}

ValueView flag_value(bool flag) {
  return std::int64_t{flag ? 1 : 0};
}

std::string_view value_on(std::string_view ends, std::int64_t track) {
  std::string_view found;
  for_each_end(ends, [&](std::int64_t each, std::string_view value) {
    if (each == track) found = value;
  });
  return found;
}

}  // namespace

void RowTrace::add_end(std::int64_t track, std::string_view value) {
  if (value.empty()) return;
  put_view(ends, track);
  put_view(ends, BlobView{value});
}

void for_each_end(std::string_view ends,
                  const std::function<void(std::int64_t, std::string_view)>& visit) {
  ValueView track;
  ValueView value;
  while (value_bytes::take(ends, track) && value_bytes::take(ends, value))
    visit(std::get<std::int64_t>(track), std::get<BlobView>(value).bytes);
}

RowLives::RowLives(SQLite::Database& scratch, OnReliance on_reliance)
    : scratch_(scratch), on_reliance_(std::move(on_reliance)) {
  scratch.exec(kLivesSchema);
}

void RowLives::clear() {
  scratch_.exec(
      "DELETE FROM present; DELETE FROM states; DELETE FROM found; DELETE FROM left_rows; "
      "DELETE FROM around; DELETE FROM parents; DELETE FROM doubted; DELETE FROM untraced; "
      "DELETE FROM moving");
  departures_.clear();
  first_tag_.reset();
}

RawStatement& RowLives::bound(const char* sql, Values values) {
  auto known = statements_.find(sql);
  if (known == statements_.end())
    known = statements_.emplace(sql, RawStatement(scratch_.getHandle(), sql)).first;
  RawStatement& statement = known->second;
  statement.reset();
  int position = 0;
  for (const ValueView& value : values) statement.bind(++position, value);
  return statement;
}

std::optional<std::int64_t> RowLives::number(const char* sql, Values values) {
  RawStatement& row = bound(sql, values);
  std::optional<std::int64_t> found;
  if (row.step()) found = sqlite3_column_int64(row.handle(), 0);
  row.reset();
  return found;
}

void RowLives::for_each_arrival(const char* sql, const std::function<void(const Arrival&)>& visit) {
  for (RawStatement& row = bound(sql, {}); row.step();) {
    // The visitor may write to the row.
    const RowTrace copy{.key = std::string(row.bytes(1)),
                        .print = std::string(row.bytes(2)),
                        .ends = std::string(row.bytes(3))};
    visit({.table = sqlite3_column_int64(row.handle(), 0),
           .key = {copy.key},
           .print = {copy.print},
           .ends = {copy.ends},
           .life = sqlite3_column_int64(row.handle(), 4)});
  }
}

std::int64_t RowLives::take_life(std::int64_t table, const RowTrace& row) {
  const std::optional<std::int64_t> known = number(
      "DELETE FROM present WHERE tbl = ? AND key = ? RETURNING life", {table, BlobView{row.key}});
  if (known) return *known;
  const std::int64_t life = ++last_life_;
  run("INSERT INTO around VALUES (?1, ?2, ?2)", {life, BlobView{row.ends}});
  for_each_end(row.ends, [&](std::int64_t track, std::string_view value) {
    if (is_parent_track(track))
      run("INSERT OR IGNORE INTO parents VALUES (?1, ?2, ?3, ?3)", {track, BlobView{value}, life});
  });
  return life;
}

void RowLives::add(std::int64_t table, const RowTrace& before, const RowTrace& after) {
  has_open_rows_ = true;
  const ValueView key = blob_or_null(after.key);
  if (!before.key.empty()) {
    run("UPDATE OR REPLACE moving SET key = ?, print = ?, ends = ? WHERE tbl = ? AND key = ?",
        {key, BlobView{after.print}, BlobView{after.ends}, table, BlobView{before.key}});
    if (scratch_.getChanges() != 0) return;
  }
  const std::int64_t life = before.key.empty() ? ++last_life_ : take_life(table, before);
  run("REPLACE INTO moving VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, 0)",
      {table, key, BlobView{after.print}, BlobView{after.ends}, life, blob_or_null(before.key),
       BlobView{before.print}, BlobView{before.ends}});
}

// The parent that had a value in the beginning is 0, whether or not it is known yet.
std::string RowLives::parents_of(std::string_view ends) {
  std::string lives;
  for_each_end(ends, [&](std::int64_t track, std::string_view value) {
    if (is_parent_track(track)) return;
    const std::optional<std::int64_t> life = number(
        "SELECT ifnull(life, -1) FROM parents WHERE track = ? AND value = ? AND life IS NOT first",
        {track + 1, BlobView{value}});
    put_view(lives, life.value_or(0));
  });
  return lives;
}

void RowLives::record_departures(std::int64_t tag) {
  constexpr const char* kDepartures =
      "SELECT tbl, old_key, old_print, old_ends, life, key IS NULL FROM moving "
      "WHERE old_key IS NOT NULL";
  for (RawStatement& row = bound(kDepartures, {}); row.step();) {
    if (sqlite3_column_int(row.handle(), 5) != 0) {
      const std::string parents = parents_of(row.bytes(3));
      run("INSERT INTO states VALUES (NULL, ?, ?, ?, ?)",
          {row.column(0), row.column(2), BlobView{parents}, row.column(4)});
    }
    run("INSERT OR IGNORE INTO found VALUES (?, ?, ?, ?)",
        {tag, row.column(0), row.column(1), row.column(4)});
  }
  for_each_arrival(kDepartures, [this](const Arrival& row) {
    for_each_end(row.ends.bytes, [&](std::int64_t track, std::string_view value) {
      if (!is_parent_track(track)) return;
      run("UPDATE parents SET life = NULL WHERE track = ? AND value = ?", {track, BlobView{value}});
    });
  });
}

void RowLives::place(const Arrival& row, std::int64_t life) {
  run("REPLACE INTO present VALUES (?, ?, ?, ?, ?)",
      {row.table, row.key, life, row.ends, flag_value(first_tag_.has_value())});
  for_each_end(row.ends.bytes, [&](std::int64_t track, std::string_view value) {
    if (!is_parent_track(track)) return;
    run("INSERT INTO parents VALUES (?1, ?2, ?3, 0) ON CONFLICT DO UPDATE SET life = ?3",
        {track, BlobView{value}, life});
  });
}

// An undo deletes a row and inserts one with its key for two reasons: to reverse a REPLACE, or to
// let rows swap unique values. The second takes at least two rows.
void RowLives::place_restored(std::int64_t undone_tag) {
  const auto life_found = [&](const Arrival& row) {
    return number(kLifeFound, {undone_tag, row.table, row.key});
  };
  for_each_arrival(kUpdatedRows,
                   [&](const Arrival& row) { place(row, life_found(row).value_or(row.life)); });
  for_each_arrival(kInsertedRows, [&](const Arrival& row) {
    const std::optional<std::int64_t> life = life_found(row);
    place(row, life.value_or(row.life));
    if (life) return;
    std::optional<std::int64_t> displaced;
    if (departures_[row.table] == 1) {
      displaced = number(
          "SELECT life FROM moving WHERE tbl = ? AND key ISNULL AND old_key = ? AND old_print <> ?",
          {row.table, row.key, row.print});
    }
    run("INSERT INTO untraced VALUES (?, ?)",
        {row.life, displaced ? ValueView(*displaced) : ValueView()});
  });
}

// A row that looks like a deleted one is taken for it at first, so that rows which refer to each
// other can come back together.
void RowLives::place_written() {
  for_each_arrival(kUpdatedRows, [this](const Arrival& row) { place(row, row.life); });
  for_each_arrival(kInsertedRows, [this](const Arrival& row) {
    const std::optional<std::int64_t> life = number(kLifeByPrint, {row.table, row.print, row.key});
    if (life)
      run("UPDATE moving SET may_return = 1 WHERE tbl = ? AND key = ?", {row.table, row.key});
    place(row, life.value_or(row.life));
  });
  match_parents();
  spread_doubt();
}

// After some rounds, a row can only lose its claim to be an earlier one, so that this ends.
void RowLives::match_parents() {
  constexpr int kFreeRounds = 8;
  bool has_changed = true;
  for (int round = 0; std::exchange(has_changed, false); ++round) {
    for_each_arrival(returning_rows(round), [&](const Arrival& row) {
      const std::string parents = parents_of(row.ends.bytes);
      const std::int64_t life =
          number(kLifeByParents, {row.table, row.print, row.key, BlobView{parents}})
              .value_or(row.life);
      const std::optional<std::int64_t> placed = number(kLifeAtKey, {row.table, row.key});
      if (placed == life || (round >= kFreeRounds && placed == row.life)) return;
      place(row, round < kFreeRounds ? life : row.life);
      has_changed = true;
    });
  }
}

// A row that was taken for an earlier one is doubted if a parent is. One that was not is untraced
// if a parent is, because that parent may be the one that the earlier row had.
void RowLives::spread_doubt() {
  bool has_spread = true;
  for (int round = 0; std::exchange(has_spread, false); ++round) {
    for_each_arrival(returning_rows(round), [&](const Arrival& row) {
      const std::int64_t life = number(kLifeAtKey, {row.table, row.key}).value_or(row.life);
      const bool is_new = life == row.life;
      bool inherits = false;
      for_each_end(row.ends.bytes, [&](std::int64_t track, std::string_view value) {
        if (is_parent_track(track)) return;
        const bool is_followed = on_reliance_(track + 1, value);
        inherits |= (!is_new && !is_followed) ||
                    number(is_new ? kUntracedParent : kDoubtedParent, {track + 1, BlobView{value}});
      });
      if (!inherits) return;
      run(is_new ? "INSERT OR IGNORE INTO untraced VALUES (?, NULL)"
                 : "INSERT OR IGNORE INTO doubted VALUES (?)",
          {life});
      has_spread |= scratch_.getChanges() != 0;
    });
  }
}

void RowLives::commit(std::string_view transaction_id) {
  if (std::exchange(has_open_rows_, false)) {
    const std::optional<std::int64_t> undone = undone_tag_in(transaction_id);
    record_departures(transaction_tag(transaction_id));
    undone ? place_restored(*undone) : place_written();
    run("DELETE FROM moving");
  }
  departures_.clear();
  if (first_tag_) return;
  first_tag_ = transaction_tag(transaction_id);
  scratch_.exec(
      "UPDATE around SET after = NULL; INSERT INTO left_rows SELECT tbl, key, life FROM present; "
      "INSERT INTO around SELECT life, NULL, ends FROM present WHERE 1 "
      "ON CONFLICT DO UPDATE SET after = excluded.after");
}

// Whether a life is untraced, and nothing shows that it is not this earlier one.
bool RowLives::may_be(std::int64_t life, std::int64_t earlier) {
  return number(
             "SELECT 1 FROM untraced WHERE life = ?1 AND displaced IS NOT ?2 "
             "AND NOT EXISTS (SELECT 1 FROM present WHERE life = ?2)",
             {life, earlier})
      .has_value();
}

Sameness RowLives::compare_with_left(std::int64_t table, std::string_view key) {
  const std::optional<std::int64_t> left = number(kLifeLeft, {table, BlobView{key}});
  if (!left) return Sameness::same;
  const std::optional<std::int64_t> life = number(kLifeAtKey, {table, BlobView{key}});
  if (life != left) return life && may_be(*life, *left) ? Sameness::uncertain : Sameness::other;
  return number(kDoubtedLife, {*left}) ? Sameness::uncertain : Sameness::same;
}

bool RowLives::was_exchanged(std::int64_t table, std::string_view key) {
  return number(kLifeFound, {first_tag_.value_or(0), table, BlobView{key}}) !=
         number(kLifeLeft, {table, BlobView{key}});
}

bool RowLives::is_elsewhere(std::int64_t table, std::string_view key) {
  const std::optional<std::int64_t> life =
      number(kLifeFound, {first_tag_.value_or(0), table, BlobView{key}});
  return life &&
         number("SELECT 1 FROM present WHERE life = ? AND key <> ?", {*life, BlobView{key}});
}

void RowLives::for_each_present(
    std::int64_t table, std::int64_t track,
    const std::function<void(std::string_view, const KeyHolder&)>& visit) {
  RawStatement& row = bound(
      "SELECT key, ends, before, after, is_touched, life IN (SELECT life FROM doubted), "
      "life, life IN (SELECT life FROM untraced) FROM present LEFT JOIN around USING (life) WHERE "
      "tbl = ?",
      {table});
  while (row.step()) {
    const std::string_view value = value_on(row.bytes(1), track);
    if (value.empty()) continue;
    bool is_untraced = sqlite3_column_int(row.handle(), 7) != 0;
    if (is_untraced && is_parent_track(track)) {
      const std::optional<std::int64_t> first = number(
          "SELECT first FROM parents WHERE track = ? AND value = ?", {track, BlobView{value}});
      is_untraced = may_be(sqlite3_column_int64(row.handle(), 6), first.value_or(0));
    }
    visit(value, {.key = std::string(row.bytes(0)),
                  .had_before = value_on(row.bytes(2), track) == value,
                  .had_after = value_on(row.bytes(3), track) == value,
                  .is_touched = sqlite3_column_int64(row.handle(), 4) != 0,
                  .is_doubted = sqlite3_column_int64(row.handle(), 5) != 0,
                  .is_untraced = is_untraced});
  }
}

}  // namespace quorate
